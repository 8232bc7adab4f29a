package kontiki.node.proxy.policy;

import static kontiki.node.proxy.policy.NetworkPolicyFixtures.policy;
import static kontiki.node.proxy.policy.NetworkPolicyFixtures.repeat;
import static kontiki.node.proxy.policy.NetworkPolicyFixtures.rule;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.ParsedPolicy;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPod;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyPlannerTest {
  private static final PolicyNode NODE =
      new PolicyNode(
          "n1",
          "10.244.1.0/24",
          "",
          PolicyTableBuilder.FilterHook.FORWARD,
          PolicyEnforcementScope.POD_CIDR);
  private static final List<PolicyPod> PODS =
      List.of(
          new PolicyPod("x", Map.of(), "n1", "10.244.1.2", List.of()),
          new PolicyPod("y", Map.of(), "n1", "10.244.1.3", List.of()));
  private static final PolicyPeerIndex PEERS =
      new PolicyPeerIndex(IpFamily.IPV4, PODS, Map.of(), List.of());
  private static final NetworkPolicy BYSTANDER = policy("y/p", "{'ports': [{'port': 80}]}");

  private static ServiceProxyInputResult<NftRuleSet> plan(NetworkPolicy... policies) {
    return new PolicyPlanner().plan(List.of(policies), PEERS, NODE);
  }

  private static List<String> rules(ServiceProxyInputResult<NftRuleSet> plan, String namespace) {
    return plan.result().chains().get("ingress/" + namespace).rules();
  }

  private static void assertOnlyXFailsClosed(
      ServiceProxyInputResult<NftRuleSet> plan, String message) {
    assertThat(rules(plan, "x")).containsExactly("drop;");
    assertThat(rules(plan, "y"))
        .containsExactly("ip daddr 10.244.1.3 tcp dport 80 accept;", "drop;");
    assertThat(plan.problems())
        .singleElement()
        .extracting(ProxySkippedObjectWarning::message)
        .asString()
        .contains(message);
  }

  @Test
  void sizeGrowsWithPeersPlusPorts() {
    ServiceProxyInputResult<NftRuleSet> plan = plan(policy("x/p", rule(1000, 200)));
    assertThat(plan.problems()).isEmpty();
    assertThat(rules(plan, "x")).hasSize(2);
    assertThat(plan.result().replacement().length()).isLessThan(40 * (1000 + 200));
  }

  @Test
  void mergesOverlappingAndNonCanonicalCidrs() {
    String rule =
        """
        {'from': [{'ipBlock': {'cidr': '10.0.0.77/24', 'except': ['10.0.0.0/26', '10.0.0.32/27',
                                                                 '::ffff:10.0.0.128/122']}},
                  {'ipBlock': {'cidr': '::ffff:10.0.0.0/124'}}, {'ipBlock': {'cidr': 'FD00::/8'}}],
         'ports': [{'port': 80, 'endPort': 90}, {'port': 85, 'endPort': 99}, {'port': 7, 'endPort': 7}]}
        """;
    assertThat(plan(policy("x/p", rule)).result().sets().values())
        .containsExactlyInAnyOrder(
            "type ipv4_addr; flags interval; elements = { 10.0.0.0-10.0.0.15, 10.0.0.64-10.0.0.127,"
                + " 10.0.0.192-10.0.0.255 };",
            "type inet_service; flags interval; elements = { 7, 80-99 };");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'from': [{'ipBlock': {'cidr': '10.0.0.0/8 accept'}}]}",
        "{'from': [{'ipBlock': {'cidr': '10.0.0.0/8', 'except': ['010.1.0.0/16']}}]}",
        "{'ports': [{'port': 90, 'endPort': 80}]}",
        "{'ports': [{'protocol': 'ICMP'}]}"
      })
  void onlyInvalidPolicyFailsClosed(String rule) {
    assertOnlyXFailsClosed(plan(policy("x/p", "{}, " + rule), BYSTANDER), " is not a ");
  }

  @Test
  void onlyOversizedPolicyFailsClosed() {
    String rules = repeat(ParsedPolicy.MAX_RULES + 1, _ -> "{}");
    assertOnlyXFailsClosed(plan(policy("x/p", rules), BYSTANDER), "501 rules");
    assertOnlyXFailsClosed(
        plan(policy("x/p", rule(1, ParsedPolicy.MAX_ENTRIES)), BYSTANDER), "10001 peers");
  }

  @Test
  void namespaceLimitKeepsOldestPolicies() {
    String rules = repeat(ParsedPolicy.MAX_RULES, _ -> "{}");
    NetworkPolicy youngest = policy("x/a", rules);
    youngest.getMetadata().setCreationTimestamp("2030-01-01T00:00:00Z");
    assertThat(plan(youngest, policy("x/b", rules), policy("x/c", rules), BYSTANDER).problems())
        .extracting(ProxySkippedObjectWarning::object)
        .containsExactly(youngest);
  }

  @Test
  void nodeLimitFailsLargestNamespaceClosed() {
    List<NetworkPolicy> policies = List.of(policy("x/p", rule(100, 20)), BYSTANDER);
    assertOnlyXFailsClosed(new PolicyPlanner(150).plan(policies, PEERS, NODE), "among the largest");
  }

  @Test
  void sharedSetCountsOnceTowardsNodeLimit() {
    List<NetworkPolicy> policies =
        List.of(policy("x/p", rule(100, 20)), policy("y/p", rule(100, 20)));
    assertThat(new PolicyPlanner(200).plan(policies, PEERS, NODE).problems()).isEmpty();
  }

  @Test
  void policyWithTooManyResolvedAddressesFailsClosed() {
    List<PolicyPod> pods = new ArrayList<>(PODS);
    for (int i = 0; i < 1000; i++) {
      pods.add(
          new PolicyPod(
              "x", Map.of("n", "" + i), "n2", "10.245." + i / 100 + "." + i % 100 * 2, List.of()));
    }
    String allBut =
        "{'from': [{'podSelector': {'matchExpressions': [{'key': 'n', 'operator': 'NotIn',"
            + " 'values': ['%d']}]}}]}";
    List<NetworkPolicy> policies = List.of(policy("x/p", repeat(51, allBut::formatted)), BYSTANDER);
    PolicyPeerIndex peers = new PolicyPeerIndex(IpFamily.IPV4, pods, Map.of(), List.of());
    assertOnlyXFailsClosed(new PolicyPlanner().plan(policies, peers, NODE), "more than 50000");
  }

  @Test
  void policyRejectedByNftFailsClosed() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    // Runs the real nft in its own namespace, with one port number replaced by an invalid token.
    String script = "sed s/6666/no-port/ | unshare --net nft \"$@\"";
    NftablesTable table =
        new NftablesTable(
            List.of("sh", "-c", script, "sh"), NftFamily.IP, PolicyTableBuilder.TABLE);
    List<NetworkPolicy> policies = List.of(policy("x/p", "{'ports': [{'port': 6666}]}"), BYSTANDER);
    PolicyPlanner planner = new PolicyPlanner();
    assertThat(planner.apply(policies, PEERS, NODE, table)).hasSize(1);
    assertOnlyXFailsClosed(planner.plan(policies, PEERS, NODE), "nft refused its rules: Error: ");
  }
}
