package kontiki.node.proxy.input;

import java.net.InetAddress;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpAddresses;
import org.jspecify.annotations.Nullable;

/** Parses IP addresses. Commands get the canonical form, never the user's text. Pure. */
public final class IpAddressParser {
  private static final String BROADCAST = "255.255.255.255";

  private IpAddressParser() {}

  /** Returns the canonical address, or empty if it is invalid. IPv4-mapped ones become IPv4. */
  public static Optional<String> parse(@Nullable String text) {
    return literal(text).map(IpAddresses::text);
  }

  /**
   * Like {@link #parse}, but rejects unspecified, loopback, link-local, multicast and broadcast
   * addresses.
   */
  public static Optional<String> parseUnicast(@Nullable String text) {
    return literal(text)
        .filter(one -> !one.isAnyLocalAddress() && !one.isLoopbackAddress())
        .filter(one -> !one.isLinkLocalAddress() && !one.isMulticastAddress())
        .map(IpAddresses::text)
        .filter(one -> !one.equals(BROADCAST));
  }

  /** Throws IllegalArgumentException unless a value meant for a command is an IP address. */
  public static void require(String text) {
    if (literal(text).isEmpty()) {
      throw new IllegalArgumentException(
          ProxySkippedObjectWarning.quote(text) + " is not an IP address");
    }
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
