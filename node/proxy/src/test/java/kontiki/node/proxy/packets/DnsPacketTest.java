package kontiki.node.proxy.packets;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.PortUnreachableException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.dns.ClusterDnsServer;
import kontiki.node.proxy.dns.ClusterDnsZone;
import kontiki.node.proxy.dns.DnsName;
import kontiki.node.proxy.dns.ServiceDnsInfo;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.LoadBalancerInfo;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServiceNftTableBuilder;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which clients can reach the node's DNS server at the DNS Service IP. */
class DnsPacketTest {

  private static final String ADDRESS = "10.96.0.10";
  private static final String QUERY = "+short kubernetes.default.svc.cluster.local";

  private static NetworkLab lab;
  private static ClusterDnsServer dns;

  @BeforeAll
  static void build() throws Exception {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    lab = new NetworkLab();
    lab.serveUdp(lab.podA, "a", "10.244.1.2", 5353);
    NetworkLab.run(
        "ip -n " + lab.outside + " route add 10.96.0.0/16 via " + NetworkLab.NODE_ADDRESS);
    dns = NetnsExecutor.in(lab.node, DnsPacketTest::served);
  }

  private static ClusterDnsServer served() throws IOException {
    ClusterDnsZone.Config place =
        new ClusterDnsZone.Config(
            DnsName.of("cluster.local"),
            InetAddress.ofLiteral(ADDRESS),
            List.of(IpAddressParser.requireCidr("10.96.0.0/16")));
    ClusterDnsServer server = new ClusterDnsServer(place, List::of, lab.nodeCommand("ip"));
    ServiceDnsInfo kubernetes =
        new ServiceDnsInfo(
            "default",
            "kubernetes",
            List.of(InetAddress.ofLiteral("10.96.0.1")),
            Optional.empty(),
            List.of(),
            List.of());
    server.apply(List.of(kubernetes));
    return server;
  }

  @AfterAll
  static void tearDown() throws IOException {
    if (dns != null) {
      dns.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void applyServiceWithoutEndpoints() throws IOException {
    apply(service(Protocol.UDP), service(Protocol.TCP));
  }

  private static void apply(ServicePortInfo... services) throws IOException {
    new NftablesTable(lab.nodeCommand("nft"), NftFamily.IP, ServiceNftTableBuilder.TABLE)
        .apply(
            ServiceNftTableBuilder.of(
                Stream.of(services).map(ServicePlan::of).toList(),
                new ClusterCidrs("10.244.0.0/16", "10.96.0.0/16", ADDRESS)));
  }

  private static ServicePortInfo service(Protocol protocol, ServiceEndpoint... endpoints) {
    return new ServicePortInfo(
        "kube-system/kube-dns/" + protocol.keyword() + "/dns",
        protocol,
        List.of(ADDRESS),
        List.of(),
        LoadBalancerInfo.NONE,
        53,
        0,
        new ServicePortInfo.TrafficPolicy(false, false, 0),
        List.of(endpoints));
  }

  private static CommandRunner.Result dig(String namespace, String arguments) throws IOException {
    String command = "dig -r @" + ADDRESS + " +time=5 +tries=1 " + arguments;
    return CommandRunner.tryRun("", NetworkLab.command(namespace, command.split(" ")));
  }

  @Test
  void servesPodsAndLocalNode() throws IOException {
    for (String client : List.of(lab.podA, lab.podB, lab.node)) {
      assertThat(dig(client, QUERY).output()).isEqualTo("10.96.0.1\n");
      assertThat(dig(client, "+tcp " + QUERY).output()).isEqualTo("10.96.0.1\n");
    }
  }

  @Test
  void systemResolverFindsShortNames(@TempDir Path directory) throws IOException {
    Path settings = directory.resolve("resolv.conf");
    Files.writeString(
        settings,
        """
        search default.svc.cluster.local svc.cluster.local cluster.local
        nameserver 10.96.0.10
        options ndots:5
        """);
    for (String name : List.of("kubernetes", "kubernetes.default", "kubernetes.default.svc")) {
      assertThat(resolved(settings, name)).startsWith("10.96.0.1 ");
    }
    Instant start = Instant.now();
    assertThat(resolved(settings, "example.com")).isEmpty();
    assertThat(Duration.between(start, Instant.now())).as("no timeout").isLessThan(ofSeconds(4));
  }

  /** Resolves a name with glibc in a pod that has this resolv.conf. */
  private static String resolved(Path settings, String name) throws IOException {
    return CommandRunner.tryRun(
            "",
            NetworkLab.command(
                lab.podA,
                "unshare",
                "--mount",
                "--",
                "sh",
                "-c",
                "mount --bind \"$0\" /etc/resolv.conf && getent ahosts \"$1\"",
                settings.toString(),
                name))
        .output();
  }

  @Test
  void doesNotServeOtherHosts() throws Exception {
    assertThat(dig(lab.outside, QUERY).isSuccess()).isFalse();
    assertThatThrownBy(() -> lab.tcp(lab.outside, ADDRESS, 53))
        .isInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> NetworkLab.request(lab.udp(lab.outside, ADDRESS, 53)))
        .isInstanceOf(PortUnreachableException.class);
  }

  @Test
  void otherPortsAndAddressesStayRefused() {
    for (String client : List.of(lab.podA, lab.node)) {
      assertThatThrownBy(() -> lab.tcp(client, ADDRESS, 80)).isInstanceOf(ConnectException.class);
      assertThatThrownBy(() -> lab.tcp(client, "10.96.0.11", 53))
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void serviceWithEndpointsTakesPrecedence() throws Exception {
    apply(service(Protocol.UDP, new ServiceEndpoint("10.244.1.2", 5353, true, true, true, false)));
    assertThat(NetworkLab.request(lab.udp(lab.podB, ADDRESS, 53))).startsWith("a ");
    assertThat(NetworkLab.request(lab.udp(lab.node, ADDRESS, 53))).startsWith("a ");
  }
}
