package kontiki.node.proxy.packets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.node.proxy.packets.Lab.second;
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
import kontiki.node.proxy.policy.PolicyPod;
import kontiki.node.proxy.policy.PolicyRules;
import kontiki.node.proxy.program.Surroundings;
import kontiki.node.proxy.rules.Balancer;
import kontiki.node.proxy.rules.Endpoint;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.Protocol;
import kontiki.node.proxy.rules.Ranges;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePort;
import kontiki.node.proxy.rules.ServiceProxy;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests Services and network policies with dual-stack pods. */
class DualStackPacketTest {
  private static final String A = second("10.244.1.2");
  private static final String B = second("10.244.1.3");
  private static final String REMOTE = second(Lab.REMOTE_POD);
  private static final String NODE = second(Lab.NODE_ADDRESS);
  private static final String OUTSIDE = second(Lab.OUTSIDE_ADDRESS);
  private static final String SERVICE = "fd00:10:96::80";

  /** The pods' link-local addresses, which no policy can select. */
  private static final String LINK_LOCAL = "fe80::77";

  private static final List<Ranges> RANGES =
      Ranges.all("10.244.0.0/16,fd00:10:244::/56", "10.96.0.0/16,fd00:10:96::/112", "10.96.0.10");

  private static Lab lab;
  private static ServiceProxy proxy;

  @BeforeAll
  static void build() throws Exception {
    assumeTrue(Lab.isPossible() && Lab.IS_DUAL, "needs root, nft, nsenter, conntrack and IPv6");
    lab = new Lab();
    serve();
    proxy =
        ProxyMode.NFTABLES.proxy(
            new Surroundings(lab.nodeCommand()), RANGES, new NamespaceSockets(lab.node));
  }

  private static void serve() throws Exception {
    lab.serveTcp(lab.podA, "a", A, 8080);
    lab.serveTcp(lab.podA, "a", "10.244.1.2", 8080);
    lab.serveTcp(lab.podB, "b", B, 8080);
    lab.serveTcp(lab.outside, "remote", REMOTE, 8080);
    lab.serveTcp(lab.outside, "outside", OUTSIDE, 6443);
    lab.serveUdp(lab.podA, "a", A, 8080);
    Lab.run("ip -n " + lab.podA + " addr add " + LINK_LOCAL + "/64 dev eth0 nodad");
    Lab.run("ip -n " + lab.podB + " addr add fe80::78/64 dev eth0 nodad");
    lab.serveTcp(lab.podA, "a", "::", 82);
  }

  @AfterAll
  static void end() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  /** Uses the interface index, because Java would look up the name in another namespace. */
  private static String linkLocal() throws IOException {
    String link = Lab.run("ip -n " + lab.podB + " -o link show dev eth0");
    return LINK_LOCAL + "%" + link.substring(0, link.indexOf(':'));
  }

  private static Endpoint endpoint(String address) {
    return new Endpoint(address, 8080, !address.equals(REMOTE), true, true, false);
  }

  private static ServicePlan service(
      Protocol protocol, String address, int affinitySeconds, String... endpoints) {
    return ServicePlan.of(
        new ServicePort(
            "default/web/" + protocol.word() + "/",
            protocol,
            List.of(address),
            List.of(),
            Balancer.NONE,
            80,
            30080,
            false,
            false,
            affinitySeconds,
            List.of(endpoints).stream().map(DualStackPacketTest::endpoint).toList()));
  }

  private static Set<String> answers(String from, String address, int port) throws Exception {
    Set<String> answers = new TreeSet<>();
    for (int i = 0; i < 24; i++) {
      answers.add(lab.tcp(from, address, port));
    }
    return answers;
  }

  @Test
  void aServiceIsReachedByBothOfItsAddresses() throws Exception {
    proxy.apply(
        List.of(
            service(Protocol.TCP, SERVICE, 0, A, REMOTE),
            service(Protocol.UDP, SERVICE, 0, A),
            service(Protocol.TCP, "10.96.0.80", 0, "10.244.1.2")));
    assertThat(answers(lab.podB, SERVICE, 80)).containsExactly("a " + B, "remote " + B);
    assertThat(answers(lab.podA, SERVICE, 80))
        .as("one reaches itself")
        .containsExactly("a " + second("10.244.1.1"), "remote " + A);
    assertThat(answers(lab.node, SERVICE, 80)).hasSize(2);
    assertThat(answers(lab.outside, NODE, 30080)).hasSize(2);
    assertThat(lab.tcp(lab.podB, "10.96.0.80", 80)).isEqualTo("a 10.244.1.3");
    DatagramChannel client = lab.udp(lab.podB, SERVICE, 80);
    assertThat(Lab.ask(client)).isEqualTo("a " + B);
    assertThatThrownBy(() -> lab.tcp(lab.podB, "fd00:10:96::99", 80))
        .as("an address that nobody owns")
        .isInstanceOf(ConnectException.class);
    proxy.verify();
  }

  @Test
  void aClientStaysWithItsEndpoint() throws Exception {
    proxy.apply(List.of(service(Protocol.TCP, SERVICE, 60, A, REMOTE)));
    assertThat(answers(lab.podB, SERVICE, 80)).hasSize(1);
  }

  @Test
  void aPodReachesTheOutsideUnderItsNodesAddress() throws Exception {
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
        PolicyRules.of(
            List.of(policy),
            pods,
            Map.of(),
            "n1",
            "fd00:10:244:1::/64",
            PolicyRules.Where.FORWARDED));
  }

  /** Interfaces have an IPv6 link-local address even in an IPv4-only cluster. */
  @Test
  void whereThereArePoliciesNobodyGoesByTheAddressesOfLinks() throws Exception {
    NftablesTable table =
        new NftablesTable(lab.nodeCommand("nft"), NftFamily.IP6, PolicyRules.TABLE);
    table.apply(PolicyRules.ofLinks(List.of(new NetworkPolicy())));
    try {
      assertThatThrownBy(() -> lab.tcp(lab.podB, linkLocal(), 82))
          .isInstanceOf(SocketTimeoutException.class);
      assertThat(lab.tcp(lab.podB, A, 8080)).isEqualTo("a " + B);
      table.apply(PolicyRules.ofLinks(List.of()));
      assertThat(lab.tcp(lab.podB, linkLocal(), 82)).startsWith("a ");
    } finally {
      table.remove();
    }
  }

  @Test
  void policiesHoldForBothFamiliesAndForWhatALinkHasBesides() throws Exception {
    NftablesTable table =
        new NftablesTable(lab.nodeCommand("nft"), NftFamily.IP6, PolicyRules.TABLE);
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
          .as("a range of IPv4 lets nobody in by IPv6")
          .isInstanceOf(SocketTimeoutException.class);
    } finally {
      table.remove();
    }
  }
}
