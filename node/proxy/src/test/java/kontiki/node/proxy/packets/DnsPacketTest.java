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
import kontiki.node.proxy.dns.AddressRange;
import kontiki.node.proxy.dns.ClusterDns;
import kontiki.node.proxy.dns.DnsName;
import kontiki.node.proxy.dns.ServiceNames;
import kontiki.node.proxy.dns.Zone;
import kontiki.node.proxy.program.Program;
import kontiki.node.proxy.rules.Balancer;
import kontiki.node.proxy.rules.Endpoint;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.Protocol;
import kontiki.node.proxy.rules.Ranges;
import kontiki.node.proxy.rules.ServicePort;
import kontiki.node.proxy.rules.ServiceRules;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which clients can reach the node's DNS server at the DNS Service IP. */
class DnsPacketTest {

  private static final String ADDRESS = "10.96.0.10";
  private static final String QUESTION = "+short kubernetes.default.svc.cluster.local";

  private static Lab lab;
  private static ClusterDns dns;

  @BeforeAll
  static void build() throws Exception {
    assumeTrue(Lab.isPossible(), "needs root, nft, nsenter and conntrack");
    lab = new Lab();
    lab.serveUdp(lab.podA, "a", "10.244.1.2", 5353);
    Lab.run("ip -n " + lab.outside + " route add 10.96.0.0/16 via " + Lab.NODE_ADDRESS);
    dns = Namespace.in(lab.node, DnsPacketTest::served);
  }

  private static ClusterDns served() throws IOException {
    Zone.Place place =
        new Zone.Place(
            DnsName.of("cluster.local"),
            InetAddress.ofLiteral(ADDRESS),
            List.of(AddressRange.of("10.96.0.0/16")));
    ClusterDns server = new ClusterDns(place, List::of, lab.nodeCommand("ip"));
    ServiceNames kubernetes =
        new ServiceNames(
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
  static void end() throws IOException {
    if (dns != null) {
      dns.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void theServiceHasNoEndpoints() throws IOException {
    apply(service(Protocol.UDP), service(Protocol.TCP));
  }

  private static void apply(ServicePort... services) throws IOException {
    new NftablesTable(lab.nodeCommand("nft"), ServiceRules.TABLE)
        .apply(
            ServiceRules.of(
                ServiceContract.plans(services),
                new Ranges("10.244.0.0/16", "10.96.0.0/16", ADDRESS)));
  }

  private static ServicePort service(Protocol protocol, Endpoint... endpoints) {
    return new ServicePort(
        "kube-system/kube-dns/" + protocol.word() + "/dns",
        protocol,
        List.of(ADDRESS),
        List.of(),
        Balancer.NONE,
        53,
        0,
        false,
        false,
        0,
        List.of(endpoints));
  }

  private static Program.Result dig(String namespace, String arguments) throws IOException {
    String command = "dig -r @" + ADDRESS + " +time=5 +tries=1 " + arguments;
    return Program.attempt("", Lab.command(namespace, command.split(" ")));
  }

  @Test
  void podsAndTheNodeItselfAreAnswered() throws IOException {
    for (String client : List.of(lab.podA, lab.podB, lab.node)) {
      assertThat(dig(client, QUESTION).output()).isEqualTo("10.96.0.1\n");
      assertThat(dig(client, "+tcp " + QUESTION).output()).isEqualTo("10.96.0.1\n");
    }
  }

  @Test
  void theSystemsResolverFindsShortNames(@TempDir Path folder) throws IOException {
    Path settings = folder.resolve("resolv.conf");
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
    return Program.attempt(
            "",
            Lab.command(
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
  void nobodyElseIs() throws Exception {
    assertThat(dig(lab.outside, QUESTION).isSuccess()).isFalse();
    assertThatThrownBy(() -> lab.tcp(lab.outside, ADDRESS, 53))
        .isInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> Lab.ask(lab.udp(lab.outside, ADDRESS, 53)))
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
  void aServiceWithEndpointsComesFirst() throws Exception {
    apply(service(Protocol.UDP, new Endpoint("10.244.1.2", 5353, true, true, true, false)));
    assertThat(Lab.ask(lab.udp(lab.podB, ADDRESS, 53))).startsWith("a ");
    assertThat(Lab.ask(lab.udp(lab.node, ADDRESS, 53))).startsWith("a ");
  }
}
