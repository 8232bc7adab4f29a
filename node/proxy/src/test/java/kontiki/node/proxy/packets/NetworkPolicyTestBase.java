package kontiki.node.proxy.packets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.packets.ReachabilityMatrix.TestPod;
import kontiki.node.proxy.policy.PolicyEnforcementScope;
import kontiki.node.proxy.policy.PolicyNode;
import kontiki.node.proxy.policy.PolicyPlanner;
import kontiki.node.proxy.policy.PolicyTableBuilder;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.PolicyPod.NamedPort;
import kontiki.orchestrator.objects.network.Protocol;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** One node with three namespaces of three pods each, to which a test applies policies. */
abstract class NetworkPolicyTestBase {
  private static final String POD_CIDR = "10.244.1.0/24";
  static final String DNS = "10.96.0.10";

  static NetworkLab lab;
  private static ReachabilityMatrix matrix;
  private String title;
  private NftablesTable table;

  @BeforeAll
  static void build() throws Exception {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    lab = new NetworkLab();
    matrix = new ReachabilityMatrix(lab);
    NetworkLab.run("ip -n " + lab.node + " addr add " + DNS + "/32 dev lo");
    lab.serveTcp(lab.node, "dns", DNS, 53);
    lab.serveTcp(lab.node, "node", NetworkLab.NODE_ADDRESS, 6443);
  }

  @AfterAll
  static void tearDown() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void table(TestInfo test) {
    title = test.getDisplayName();
    table = new NftablesTable(lab.nodeCommand("nft"), NftFamily.IP, PolicyTableBuilder.TABLE);
  }

  @AfterEach
  void remove() throws IOException {
    table.remove();
  }

  static TestPod member(String full) {
    return matrix.members.stream().filter(each -> each.is(full)).findFirst().orElseThrow();
  }

  static List<PolicyPod> pods() {
    return matrix.members.stream()
        .map(each ->
            new PolicyPod(
                each.namespace(),
                Map.of("pod", each.name()),
                "n1",
                each.address(),
                List.of(
                    new NamedPort("web", Protocol.TCP, 80),
                    new NamedPort("admin", Protocol.TCP, 81))))
        .toList();
  }

  /** Creates a policy from the JSON of its {@code spec}, written with ' for ". */
  static NetworkPolicy policy(String space, String spec) {
    String text =
        """
        {'kind': 'NetworkPolicy', 'apiVersion': 'networking.k8s.io/v1',
         'metadata': {'name': 'p', 'namespace': '%s'}, 'spec': %s}
        """
            .formatted(space, spec);
    return Json.read(text.replace('\'', '"').getBytes(UTF_8), NetworkPolicy.class);
  }

  PolicyTableBuilder.FilterHook filterHook() {
    return PolicyTableBuilder.FilterHook.FORWARD;
  }

  void apply(NetworkPolicy... policies) throws IOException {
    apply(pods(), policies);
  }

  void apply(List<PolicyPod> pods, NetworkPolicy... policies) throws IOException {
    Map<String, Map<String, String>> spaces =
        Map.of(
            "x",
            Map.of("ns", "x"),
            "y",
            Map.of("ns", "y"),
            "z",
            Map.of("ns", "z"),
            "kube-system",
            Map.of("ns", "kube-system"));
    List<NodeNetwork> nodes =
        List.of(
            new NodeNetwork("n1", List.of(POD_CIDR), List.of(NetworkLab.NODE_ADDRESS), ""),
            new NodeNetwork("n2", List.of(), List.of(NetworkLab.REMOTE_POD), ""));
    PolicyPeerIndex peers = new PolicyPeerIndex(IpFamily.IPV4, pods, spaces, nodes);
    PolicyNode node =
        new PolicyNode("n1", POD_CIDR, DNS, filterHook(), PolicyEnforcementScope.POD_CIDR);
    assertThat(new PolicyPlanner().apply(List.of(policies), peers, node, table)).isEmpty();
  }

  void assertReachability(ReachabilityMatrix.Expectation expected) throws Exception {
    matrix.assertReachability(title, expected);
  }

  static void assertDropped(ThrowingCallable waiting) {
    assertThatThrownBy(waiting).isInstanceOf(SocketTimeoutException.class);
  }
}
