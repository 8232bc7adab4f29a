package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/** Parses reverse lookup names under in-addr.arpa and ip6.arpa (RFC 1035, 3.5; RFC 3596, 2.5). */
final class ReverseDnsNames {

  private static final DnsName IPV4 = DnsName.of("in-addr.arpa");
  private static final DnsName IPV6 = DnsName.of("ip6.arpa");
  private static final int IPV4_OCTETS = 4;
  private static final int IPV6_DIGITS = 32;

  private ReverseDnsNames() {}

  /** Returns the address of a lower-case reverse name, or empty if it is invalid or incomplete. */
  static Optional<InetAddress> address(DnsName name) {
    if (name.isIn(IPV4)) {
      return address(name.relativeTo(IPV4), IPV4_OCTETS, "\\d{1,3}", 10);
    }
    return name.isIn(IPV6)
        ? address(name.relativeTo(IPV6), IPV6_DIGITS, "[0-9a-f]", 16)
        : Optional.empty();
  }

  /** Returns the reverse zone of a name. */
  static DnsName zone(DnsName name) {
    return name.isIn(IPV4) ? IPV4 : IPV6;
  }

  private static Optional<InetAddress> address(
      List<String> labels, int count, String pattern, int radix) {
    if (labels.size() != count || !labels.stream().allMatch(label -> label.matches(pattern))) {
      return Optional.empty();
    }
    byte[] octets = new byte[count == IPV4_OCTETS ? count : count / 2];
    for (int i = 0; i < count; i++) {
      int value = Integer.parseInt(labels.get(count - 1 - i), radix);
      if (value > 0xff) {
        return Optional.empty();
      }
      int octet = i * octets.length / count;
      octets[octet] = (byte) (octets[octet] * radix + value);
    }
    try {
      return Optional.of(InetAddress.getByAddress(octets));
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException("an IP address must have 4 or 16 bytes", impossible);
    }
  }
}
