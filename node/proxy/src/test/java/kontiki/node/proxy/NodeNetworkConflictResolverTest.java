package kontiki.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.network.WireGuardKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a node cannot control the routes of other nodes. The result is the same in every pod
 * network mode.
 */
class NodeNetworkConflictResolverTest {
  private static final String KEY = "A".repeat(43) + "= signature";
  private static final NodeNetwork GOOD =
      new NodeNetwork("b", List.of("10.244.2.0/24"), List.of("10.200.0.12"), KEY);

  private final NodeNetworkConflictResolver networks =
      new NodeNetworkConflictResolver("own", ServicePlannerTest.RANGES);
  private final Node good = node("b", "10.244.2.0/24", "10.200.0.12", KEY);
  private final Service balanced =
      ServicePlannerTest.read(
          """
          {'metadata': {'namespace': 'x', 'name': 'web', 'creationTimestamp': '0'},
           'status': {'conditions': [{'type': 'kontiki.io/AddressFromPool'}],
                      'loadBalancer': {'ingress': [{'ip': '10.200.0.128'}]}}}
          """,
          Service.class);

  /** Creates a Node whose age follows its name: "a" is the oldest. */
  private static Node node(String name, String cidr, String address, String key) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName(name)
        .withCreationTimestamp(name)
        .addToAnnotations(WireGuardKeys.ANNOTATION, key)
        .endMetadata()
        .withNewSpec()
        .withPodCIDRs(cidr)
        .endSpec()
        .withNewStatus()
        .addNewAddress(address, "InternalIP")
        .endStatus()
        .build();
  }

  private ServiceProxyInputResult<List<NodeNetwork>> accept(Node... nodes) {
    return networks.accept(List.of(nodes), List.of(balanced));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "203.0.113.0/24",
        "10.244.2.128/25",
        "10.244.0.0/17",
        "0.0.0.0/0",
        "::ffff:10.244.2.0/120",
        "10.244.3.1/32",
        "10.244.3.0/24 mtu 600"
      })
  void podCidrMustBeFreeAndInsideClusterCidr(String cidr) {
    Node bad = node("c", cidr, "10.200.0.13", "");
    ServiceProxyInputResult<List<NodeNetwork>> accepted = accept(bad, good);
    assertThat(accepted.result())
        .containsExactly(GOOD, new NodeNetwork("c", List.of(), List.of("10.200.0.13"), ""));
    assertThat(accepted.problems())
        .extracting(ProxySkippedObjectWarning::object)
        .containsExactly(bad);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.200.0.13 mtu 600",
        "worker-2",
        "10.200.0.12",
        "::ffff:10.200.0.12",
        "10.244.2.7",
        "10.96.0.1",
        "10.200.0.128",
        "127.0.0.1",
        "10.13"
      })
  void internalIpMustBeValidAndUnused(String address) {
    Node bad = node("c", "10.244.3.0/24", address, "");
    ServiceProxyInputResult<List<NodeNetwork>> accepted = accept(bad, good);
    assertThat(accepted.result())
        .containsExactly(GOOD, new NodeNetwork("c", List.of("10.244.3.0/24"), List.of(), ""));
    assertThat(accepted.problems())
        .extracting(ProxySkippedObjectWarning::object)
        .containsExactly(bad);
  }

  @Test
  void olderNodeCannotTakeAddressOrKeyInUse() {
    assertThat(accept(node("a", "10.244.1.0/24", "10.200.0.11", ""), good).problems()).isEmpty();
    assertThat(accept(node("a", "10.244.1.0/24", "10.200.0.12", KEY), good).result())
        .containsExactly(new NodeNetwork("a", List.of("10.244.1.0/24"), List.of(), ""), GOOD);
  }

  @Test
  void hostRejoiningUnderNewNameKeepsAddress() {
    Node lost =
        new NodeBuilder(node("a", "10.244.1.0/24", "10.200.0.12", ""))
            .editStatus()
            .addNewCondition()
            .withType("Ready")
            .withStatus("Unknown")
            .endCondition()
            .endStatus()
            .build();
    assertThat(accept(lost).problems()).isEmpty();
    assertThat(accept(lost, good).result()).contains(GOOD);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "remove signature",
        "AAAA signature",
        "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAB= s"
      })
  void onlyWellFormedKeysReachWireGuard(String annotation) {
    assertThat(WireGuardKeys.claimedKey(annotation)).isEmpty();
    assertThat(WireGuardKeys.claimedKey(KEY)).contains("A".repeat(43) + "=");
  }
}
