package kontiki.node.proxy.policy;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.NodeRuleLimit;
import kontiki.node.proxy.rules.RejectedProxyRuleFinder;
import kontiki.node.proxy.rules.RulesRejectedException;
import kontiki.orchestrator.objects.network.ParsedPolicy;
import kontiki.orchestrator.objects.network.PolicyParser;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;

/**
 * Translates NetworkPolicies into an nftables table, each policy independently. A policy that is
 * invalid, too large or rejected by nft fails closed: it isolates its pods and allows nothing. A
 * policy is parsed again only when it changes. Not thread-safe.
 */
public final class PolicyPlanner {
  /** The limit on the total {@link NetworkPolicyNftRules#size} of one node, per IP family. */
  static final int MAX_NODE_SIZE = 400_000;

  private final NodeRuleLimit nodeLimit;
  private final PolicyParser parser = new PolicyParser();

  public PolicyPlanner() {
    this(MAX_NODE_SIZE);
  }

  PolicyPlanner(int maxNodeSize) {
    nodeLimit = new NodeRuleLimit(maxNodeSize, InstantSource.system());
  }

  /** Returns a node's table, and a problem for each policy that fails closed. Runs no commands. */
  public ServiceProxyInputResult<NftRuleSet> plan(
      Collection<NetworkPolicy> policies, PolicyPeerIndex peers, PolicyNode node) {
    return PolicyTableBuilder.of(parser.withinLimits(policies), peers, node, nodeLimit);
  }

  /** Computes and applies the table. If nft rejects it, the policies at fault fail closed. */
  public List<ProxySkippedObjectWarning> apply(
      Collection<NetworkPolicy> policies,
      PolicyPeerIndex peers,
      PolicyNode node,
      NftablesTable table)
      throws IOException {
    return nodeLimit.load(() -> load(policies, peers, node, table));
  }

  private List<ProxySkippedObjectWarning> load(
      Collection<NetworkPolicy> policies,
      PolicyPeerIndex peers,
      PolicyNode node,
      NftablesTable table)
      throws IOException {
    ServiceProxyInputResult<NftRuleSet> planned = plan(policies, peers, node);
    try {
      table.apply(planned.result());
    } catch (RulesRejectedException failure) {
      List<ParsedPolicy> all = parser.withinLimits(policies);
      RejectedProxyRuleFinder.Check<ParsedPolicy> check =
          subset ->
              table.check(
                  PolicyTableBuilder.of(denyAllExcept(subset, all), peers, node, nodeLimit)
                      .result());
      RejectedProxyRuleFinder.findRejected(all, check, failure)
          .forEach((policy, error) -> parser.reject(policy, "nft refused its rules: " + error));
      planned = plan(policies, peers, node);
      table.apply(planned.result());
    }
    return planned.problems();
  }

  private static List<ParsedPolicy> denyAllExcept(
      List<ParsedPolicy> enabled, List<ParsedPolicy> all) {
    Set<ParsedPolicy> kept = Collections.newSetFromMap(new IdentityHashMap<>());
    kept.addAll(enabled);
    return all.stream().map(policy -> kept.contains(policy) ? policy : policy.denyAll("")).toList();
  }
}
