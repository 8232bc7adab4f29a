package kontiki.node.proxy.packets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.node.proxy.packets.NetworkLab.ipv6Of;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.policy.PolicyTableBuilder;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.LoadBalancerInfo;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.node.proxy.rules.ServiceProxyModeBackend;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests Services and network policies with dual-stack pods. */
class DualStackPacketTest {
  private static final String A = ipv6Of("10.244.1.2");
  private static final String B = ipv6Of("10.244.1.3");
  private static final String REMOTE = ipv6Of(NetworkLab.REMOTE_POD);
  private static final String NODE = ipv6Of(NetworkLab.NODE_ADDRESS);
  private static final String OUTSIDE = ipv6Of(NetworkLab.OUTSIDE_ADDRESS);
  private static final String SERVICE = "fd00:10:96::80";

  /** The pods' link-local addresses, which no policy can select. */
  private static final String LINK_LOCAL = "fe80::77";

  private static final List<ClusterCidrs> RANGES =
      ClusterCidrs.all(
          "10.244.0.0/16,fd00:10:244::/56", "10.96.0.0/16,fd00:10:96::/112", "10.96.0.10");

  private static NetworkLab lab;
  private static ServiceProxyModeBackend proxy;

  @BeforeAll
  static void build() throws Exception {
    assumeTrue(
        NetworkLab.isSupported() && NetworkLab.IS_DUAL_STACK,
        "needs root, nft, nsenter, conntrack and IPv6");
    lab = new NetworkLab();
    serve();
    proxy =
        ProxyMode.NFTABLES.proxy(
            new NetworkNamespaceCommandRunner(lab.nodeCommand()),
            RANGES,
            new NetnsSelectorProvider(lab.node));
  }

  private static void serve() throws Exception {
    lab.serveTcp(lab.podA, "a", A, 8080);
    lab.serveTcp(lab.podA, "a", "10.244.1.2", 8080);
    lab.serveTcp(lab.podB, "b", B, 8080);
    lab.serveTcp(lab.outside, "remote", REMOTE, 8080);
    lab.serveTcp(lab.outside, "outside", OUTSIDE, 6443);
    lab.serveUdp(lab.podA, "a", A, 8080);
    NetworkLab.run("ip -n " + lab.podA + " addr add " + LINK_LOCAL + "/64 dev eth0 nodad");
    NetworkLab.run("ip -n " + lab.podB + " addr add fe80::78/64 dev eth0 nodad");
    lab.serveTcp(lab.podA, "a", "::", 82);
  }

  @AfterAll
  static void tearDown() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  /** Uses the interface index, because Java would look up the name in another namespace. */
  private static String linkLocal() throws IOException {
    String link = NetworkLab.run("ip -n " + lab.podB + " -o link show dev eth0");
    return LINK_LOCAL + "%" + link.substring(0, link.indexOf(':'));
  }

  private static ServiceEndpoint endpoint(String address) {
    return new ServiceEndpoint(address, 8080, !address.equals(REMOTE), true, true, false);
  }

  private static ServicePlan service(
      Protocol protocol, String address, int affinitySeconds, String... endpoints) {
    return ServicePlan.of(
        new ServicePortInfo(
            "default/web/" + protocol.keyword() + "/",
            protocol,
            List.of(address),
            List.of(),
            LoadBalancerInfo.NONE,
            80,
            30080,
            new ServicePortInfo.TrafficPolicy(false, false, affinitySeconds),
            List.of(endpoints).stream().map(DualStackPacketTest::endpoint).toList()));
  }

  private static Set<String> responses(String from, String address, int port) throws Exception {
    Set<String> responses = new TreeSet<>();
    for (int i = 0; i < 24; i++) {
      responses.add(lab.tcp(from, address, port));
    }
    return responses;
  }

  @Test
  void serviceIsReachableOnBothClusterIps() throws Exception {
    proxy.apply(
        List.of(
            service(Protocol.TCP, SERVICE, 0, A, REMOTE),
            service(Protocol.UDP, SERVICE, 0, A),
            service(Protocol.TCP, "10.96.0.80", 0, "10.244.1.2")));
    assertThat(responses(lab.podB, SERVICE, 80)).containsExactly("a " + B, "remote " + B);
    assertThat(responses(lab.podA, SERVICE, 80))
        .as("a pod reaches itself")
        .containsExactly("a " + ipv6Of("10.244.1.1"), "remote " + A);
    assertThat(responses(lab.node, SERVICE, 80)).hasSize(2);
    assertThat(responses(lab.outside, NODE, 30080)).hasSize(2);
    assertThat(lab.tcp(lab.podB, "10.96.0.80", 80)).isEqualTo("a 10.244.1.3");
    DatagramChannel client = lab.udp(lab.podB, SERVICE, 80);
    assertThat(NetworkLab.request(client)).isEqualTo("a " + B);
    assertThatThrownBy(() -> lab.tcp(lab.podB, "fd00:10:96::99", 80))
        .as("an unassigned address")
        .isInstanceOf(ConnectException.class);
    proxy.verify();
  }

  @Test
  void sessionAffinityKeepsEndpoint() throws Exception {
    proxy.apply(List.of(service(Protocol.TCP, SERVICE, 60, A, REMOTE)));
    assertThat(responses(lab.podB, SERVICE, 80)).hasSize(1);
  }

  @Test
  void masqueradesTrafficLeavingCluster() throws Exception {
    proxy.apply(List.of());
    assertThat(lab.tcp(lab.podA, OUTSIDE, 6443)).isEqualTo("outside " + NODE);
    assertThat(lab.tcp(lab.podA, REMOTE, 8080)).isEqualTo("remote " + A);
  }

  private static void allow(NftablesTable table, String spec) throws IOException {
    String text =
        """
        {"kind": "NetworkPolicy", "apiVersion": "networking.k8s.io/v1",
         "metadata": {"name": "p", "namespace": "x"}, "spec": %s}
        """;
    NetworkPolicy policy = Json.read(text.formatted(spec).getBytes(UTF_8), NetworkPolicy.class);
    List<PolicyPod> pods =
        List.of(
            new PolicyPod("x", Map.of("pod", "a"), "n1", A, List.of()),
            new PolicyPod("x", Map.of("pod", "b"), "n1", B, List.of()));
    table.apply(
        PolicyTableBuilder.of(
            List.of(policy),
            pods,
            Map.of(),
            "n1",
            "fd00:10:244:1::/64",
            PolicyTableBuilder.FilterHook.FORWARD));
  }

  /** Interfaces have an IPv6 link-local address even in an IPv4-only cluster. */
  @Test
  void policiesBlockLinkLocalTraffic() throws Exception {
    NftablesTable table =
        new NftablesTable(lab.nodeCommand("nft"), NftFamily.IP6, PolicyTableBuilder.TABLE);
    table.apply(PolicyTableBuilder.linkLocalTable(List.of(new NetworkPolicy())));
    try {
      assertThatThrownBy(() -> lab.tcp(lab.podB, linkLocal(), 82))
          .isInstanceOf(SocketTimeoutException.class);
      assertThat(lab.tcp(lab.podB, A, 8080)).isEqualTo("a " + B);
      table.apply(PolicyTableBuilder.linkLocalTable(List.of()));
      assertThat(lab.tcp(lab.podB, linkLocal(), 82)).startsWith("a ");
    } finally {
      table.remove();
    }
  }

  @Test
  void policiesCoverBothFamiliesAndLinkLocal() throws Exception {
    NftablesTable table =
        new NftablesTable(lab.nodeCommand("nft"), NftFamily.IP6, PolicyTableBuilder.TABLE);
    assertThat(lab.tcp(lab.podB, linkLocal(), 82)).startsWith("a ");
    allow(table, "{\"podSelector\": {\"matchLabels\": {\"pod\": \"a\"}}}");
    try {
      assertThatThrownBy(() -> lab.tcp(lab.podB, A, 8080))
          .isInstanceOf(SocketTimeoutException.class);
      assertThatThrownBy(() -> lab.tcp(lab.podB, linkLocal(), 82))
          .isInstanceOf(SocketTimeoutException.class);
      assertThat(lab.tcp(lab.podA, B, 8080)).isEqualTo("b " + A);
      allow(
          table,
          "{\"podSelector\": {}, \"ingress\": [{\"from\": [{\"ipBlock\": {\"cidr\": \"%s/128\"}}]}]}"
              .formatted(B));
      assertThat(lab.tcp(lab.podB, A, 8080)).isEqualTo("a " + B);
      assertThatThrownBy(() -> lab.tcp(lab.podA, B, 8080))
          .isInstanceOf(SocketTimeoutException.class);
      allow(
          table,
          "{\"podSelector\": {}, \"ingress\": [{\"from\": [{\"ipBlock\": {\"cidr\":"
              + " \"0.0.0.0/0\"}}]}]}");
      assertThatThrownBy(() -> lab.tcp(lab.podB, A, 8080))
          .as("an IPv4 CIDR allows no IPv6 traffic")
          .isInstanceOf(SocketTimeoutException.class);
    } finally {
      table.remove();
    }
  }
}
