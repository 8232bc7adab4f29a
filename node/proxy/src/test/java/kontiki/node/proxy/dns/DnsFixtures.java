package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import kontiki.node.proxy.dns.ServiceDnsInfo.Host;
import kontiki.node.proxy.dns.ServiceDnsInfo.Port;
import kontiki.orchestrator.objects.network.IpAddressParser;

/** Sample Services and zones for the DNS tests. */
final class DnsFixtures {

  static final ClusterDnsZone.Config ZONE_CONFIG =
      new ClusterDnsZone.Config(
          DnsName.of("Cluster.Local"),
          address("10.96.0.10"),
          List.of(
              IpAddressParser.requireCidr("10.96.0.0/16"),
              IpAddressParser.requireCidr("10.244.0.0/16")));

  private static final List<Port> WEB = List.of(new Port("http", "tcp", 8080));

  static final ServiceDnsInfo WEB_SERVICE =
      new ServiceDnsInfo(
          "default",
          "web",
          List.of(address("10.96.0.80"), address("fd00::80")),
          Optional.empty(),
          List.of(new Port("http", "tcp", 80), new Port("", "udp", 53)),
          List.of(new Host("10-244-1-9", address("10.244.1.9"), WEB, false)));

  static final ServiceDnsInfo DATABASE =
      new ServiceDnsInfo(
          "default",
          "db",
          List.of(),
          Optional.empty(),
          List.of(new Port("http", "tcp", 80)),
          List.of(
              new Host("db-0", address("10.244.1.2"), WEB, false),
              new Host("db-1", address("10.244.2.2"), WEB, false)));

  private DnsFixtures() {}

  static InetAddress address(String text) {
    return InetAddress.ofLiteral(text);
  }

  static ServiceDnsInfo headless(String name, Host... hosts) {
    return new ServiceDnsInfo(
        "default", name, List.of(), Optional.empty(), List.of(), List.of(hosts));
  }

  static ServiceDnsInfo external(String name, String target) {
    return new ServiceDnsInfo(
        "default", name, List.of(), Optional.of(DnsName.of(target)), List.of(), List.of());
  }

  static ClusterDnsZone zone(ServiceDnsInfo... services) {
    return new ClusterDnsZone(ZONE_CONFIG, List.of(services));
  }
}
