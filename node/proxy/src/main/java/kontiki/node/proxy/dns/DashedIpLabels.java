package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpAddresses;

/** Converts between IP addresses and DNS labels such as {@code 10-244-1-2} and {@code fd00--7}. */
final class DashedIpLabels {

  private DashedIpLabels() {}

  static String label(InetAddress address) {
    String label = IpAddresses.text(address).replace('.', '-').replace(':', '-');
    // Resolvers reject a host name that ends with a hyphen.
    return label.endsWith("-") ? label + "0" : label;
  }

  /** Parses a label as an IP address, without any DNS lookup. */
  static Optional<InetAddress> address(String label) {
    if (label.matches("\\d{1,3}(-\\d{1,3}){3}")) {
      return literal(label.replace('-', '.'));
    }
    return label.matches("[0-9a-f-]*-[0-9a-f-]*")
        ? literal(label.replace('-', ':'))
        : Optional.empty();
  }

  private static Optional<InetAddress> literal(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
