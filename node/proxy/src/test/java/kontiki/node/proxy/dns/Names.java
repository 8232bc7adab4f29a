package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import kontiki.node.proxy.dns.ServiceNames.Host;
import kontiki.node.proxy.dns.ServiceNames.Port;

/** Sample Services and zones for the DNS tests. */
final class Names {

  static final Zone.Place PLACE =
      new Zone.Place(
          DnsName.of("Cluster.Local"),
          address("10.96.0.10"),
          List.of(AddressRange.of("10.96.0.0/16"), AddressRange.of("10.244.0.0/16")));

  private static final List<Port> WEB = List.of(new Port("http", "tcp", 8080));

  static final ServiceNames WEB_SERVICE =
      new ServiceNames(
          "default",
          "web",
          List.of(address("10.96.0.80"), address("fd00::80")),
          Optional.empty(),
          List.of(new Port("http", "tcp", 80), new Port("", "udp", 53)),
          List.of(new Host("10-244-1-9", address("10.244.1.9"), WEB)));

  static final ServiceNames DATABASE =
      new ServiceNames(
          "default",
          "db",
          List.of(),
          Optional.empty(),
          List.of(new Port("http", "tcp", 80)),
          List.of(
              new Host("db-0", address("10.244.1.2"), WEB),
              new Host("db-1", address("10.244.2.2"), WEB)));

  private Names() {}

  static InetAddress address(String text) {
    return InetAddress.ofLiteral(text);
  }

  static ServiceNames headless(String name, Host... hosts) {
    return new ServiceNames(
        "default", name, List.of(), Optional.empty(), List.of(), List.of(hosts));
  }

  static ServiceNames external(String name, String target) {
    return new ServiceNames(
        "default", name, List.of(), Optional.of(DnsName.of(target)), List.of(), List.of());
  }

  static Zone zone(ServiceNames... services) {
    return new Zone(PLACE, List.of(services));
  }
}
