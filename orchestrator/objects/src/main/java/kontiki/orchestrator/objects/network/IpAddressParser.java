package kontiki.orchestrator.objects.network;

import java.net.InetAddress;
import java.util.Optional;
import kontiki.base.Internal;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import org.jspecify.annotations.Nullable;

/** Parses IP addresses and CIDRs. Commands get the canonical form, never the user's text. Pure. */
@Internal
public final class IpAddressParser {
  /** The unique local addresses that the proxy uses as the IPv6 counterpart of 127.0.0.0/8. */
  public static final Cidr RELAY_CIDR = Cidr.parse("fd6b:6f6e:7469::/48").orElseThrow();

  private static final String BROADCAST = "255.255.255.255";
  private static final Cidr IPV4_MAPPED = Cidr.parse("::ffff:0:0/96").orElseThrow();

  private IpAddressParser() {}

  /** Returns the canonical address, or empty if it is invalid. IPv4-mapped ones become IPv4. */
  public static Optional<String> parse(@Nullable String text) {
    return literal(text).map(IpAddresses::text);
  }

  /**
   * Like {@link #parse}, but rejects unspecified, loopback, link-local, multicast and broadcast
   * addresses, and those in {@link #RELAY_CIDR}.
   */
  public static Optional<String> parseUnicast(@Nullable String text) {
    return literal(text)
        .filter(one -> !one.isAnyLocalAddress() && !one.isLoopbackAddress())
        .filter(one -> !one.isLinkLocalAddress() && !one.isMulticastAddress())
        .filter(one -> !RELAY_CIDR.contains(one))
        .map(IpAddresses::text)
        .filter(one -> !one.equals(BROADCAST));
  }

  /** Throws IllegalArgumentException unless a value meant for a command is an IP address. */
  public static void require(String text) {
    if (literal(text).isEmpty()) {
      throw new IllegalArgumentException(UserText.quote(text) + " is not an IP address");
    }
  }

  /**
   * Parses a CIDR as Kubernetes does: surrounding white space and host bits are dropped, and an
   * IPv4-mapped CIDR becomes IPv4. Returns empty if it is invalid.
   */
  public static Optional<Cidr> parseCidr(@Nullable String text) {
    return Cidr.parse(text == null ? "" : text.strip())
        .map(cidr ->
            IPV4_MAPPED.contains(cidr)
                ? new Cidr(
                    IpFamily.IPV4,
                    cidr.first().subtract(IPV4_MAPPED.first()),
                    cidr.prefixLength() - IPV4_MAPPED.prefixLength())
                : cidr);
  }

  /** Like {@link #parseCidr}, but throws IllegalArgumentException if the CIDR is invalid. */
  public static Cidr requireCidr(@Nullable String text) {
    return parseCidr(text)
        .orElseThrow(() -> new IllegalArgumentException(UserText.quote(text) + " is not a CIDR"));
  }

  /** Returns the single-address CIDR for an address accepted by {@link #parse}. */
  public static Cidr addressCidr(String address) {
    return Cidr.of(InetAddress.ofLiteral(address));
  }

  private static Optional<InetAddress> literal(@Nullable String text) {
    if (text == null) {
      return Optional.empty();
    }
    try {
      // The JDK also accepts "10.1", "010.0.0.1", brackets and zones.
      if (text.indexOf(':') >= 0) {
        return IpAddresses.isV6(text) ? Optional.of(InetAddress.ofLiteral(text)) : Optional.empty();
      }
      return Optional.of(InetAddress.ofLiteral(text))
          .filter(address -> address.getHostAddress().equals(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
