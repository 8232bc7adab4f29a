package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.Tolerations;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.plugin.NodeAggregateCache.TopologyCounts;
import org.jspecify.annotations.Nullable;

/**
 * Spreads matching pods evenly across topology domains. Pods without constraints use the system
 * defaults, which spread the pods of the same Service and controller across nodes and zones. Not
 * thread-safe; handles one scheduling attempt at a time.
 */
public final class PodTopologySpread implements FilterPlugin, ScorePlugin {
  private static final String HOSTNAME = "kubernetes.io/hostname";
  private static final String ZONE = "topology.kubernetes.io/zone";
  private static final String CONSTRAINTS_NOT_MATCHED =
      "node(s) didn't match pod topology spread constraints";

  private final NodeAggregateCache<CacheKey, DomainTotals> cache = new NodeAggregateCache<>();
  private final @Nullable List<TopologySpreadConstraint> defaults;

  /** The defaults apply to pods without constraints. Null selects the system defaults. */
  public PodTopologySpread(@Nullable List<TopologySpreadConstraint> defaults) {
    this.defaults = defaults == null ? null : List.copyOf(defaults);
  }

  @Override
  public String name() {
    return "PodTopologySpread";
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    List<ConstraintState> counts = new ArrayList<>();
    List<TopologySpreadConstraint> rules = constraints(pod, snapshot, "DoNotSchedule");
    for (TopologySpreadConstraint rule : rules) {
      counts.add(ConstraintState.of(rule, domainTotals(pod, rule, keys(rules), snapshot)));
    }
    if (counts.isEmpty()) {
      return NodeTest.ALL;
    }
    return node -> test(pod, node, counts);
  }

  private static FilterStatus test(PodInfo pod, NodeInfo node, List<ConstraintState> counts) {
    for (ConstraintState count : counts) {
      TopologySpreadConstraint constraint = count.constraint();
      String value = node.labels().get(constraint.getTopologyKey());
      if (value == null) {
        return FilterStatus.unresolvable(CONSTRAINTS_NOT_MATCHED + " (missing required label)");
      }
      int self = LabelSelectors.matches(constraint.getLabelSelector(), pod.labels()) ? 1 : 0;
      long matching = count.pods().getOrDefault(value, 0L);
      if (matching + self - count.min() > constraint.getMaxSkew()) {
        return FilterStatus.unschedulable(CONSTRAINTS_NOT_MATCHED);
      }
    }
    return FilterStatus.OK;
  }

  /** The number of matching pods in each eligible domain, and the global minimum. */
  private record ConstraintState(
      TopologySpreadConstraint constraint, Map<String, Long> pods, long min) {
    static ConstraintState of(TopologySpreadConstraint constraint, DomainTotals totals) {
      String key = constraint.getTopologyKey();
      Map<String, Long> pods = totals.pods().of(key);
      Set<String> domains = totals.nodes().of(key).keySet();
      long min = domains.stream().mapToLong(one -> pods.getOrDefault(one, 0L)).min().orElse(0);
      Integer minDomains = constraint.getMinDomains();
      boolean tooFew = minDomains != null && domains.size() < minDomains;
      return new ConstraintState(constraint, pods, tooFew ? 0 : min);
    }
  }

  /** The numbers of nodes and of matching pods in each eligible domain. */
  private record DomainTotals(TopologyCounts nodes, TopologyCounts pods) {
    static DomainTotals none() {
      return new DomainTotals(new TopologyCounts(), new TopologyCounts());
    }
  }

  /** The inputs of the cached totals, apart from the nodes. */
  private record CacheKey(
      String namespace,
      TopologySpreadConstraint constraint,
      List<String> keys,
      List<@Nullable String> ownValues,
      @Nullable Map<String, String> nodeSelector,
      @Nullable NodeAffinity affinity,
      @Nullable List<Toleration> tolerations) {

    static CacheKey of(PodInfo pod, TopologySpreadConstraint constraint, List<String> keys) {
      List<@Nullable String> values = new ArrayList<>();
      constraint.getMatchLabelKeys().forEach(key -> values.add(pod.labels().get(key)));
      PodSpec spec = pod.pod().getSpec();
      Affinity affinity = spec.getAffinity();
      return new CacheKey(
          pod.namespace(),
          constraint,
          keys,
          values,
          spec.getNodeSelector(),
          affinity == null ? null : affinity.getNodeAffinity(),
          spec.getTolerations());
    }
  }

  private static List<String> keys(List<TopologySpreadConstraint> constraints) {
    return constraints.stream().map(TopologySpreadConstraint::getTopologyKey).toList();
  }

  private static boolean hasAllKeys(NodeInfo node, List<String> keys) {
    return keys.isEmpty() || node.labels().keySet().containsAll(keys);
  }

  /** Counts only the nodes that have all of the topology keys. */
  private DomainTotals domainTotals(
      PodInfo pod,
      TopologySpreadConstraint constraint,
      List<String> keys,
      ClusterSnapshot snapshot) {
    String key = constraint.getTopologyKey();
    return cache.of(
        CacheKey.of(pod, constraint, keys),
        snapshot,
        DomainTotals::none,
        (totals, node, sign) -> {
          if (hasAllKeys(node, keys) && isEligibleNode(pod, constraint, node)) {
            totals.nodes().add(key, node, sign);
            totals.pods().add(key, node, sign * countMatchingPods(pod, constraint, node));
          }
        });
  }

  private static boolean isEligibleNode(
      PodInfo pod, TopologySpreadConstraint constraint, NodeInfo node) {
    boolean affinity =
        "Ignore".equals(constraint.getNodeAffinityPolicy())
            || NodeAffinityPlugin.matches(pod, node);
    boolean taints =
        !"Honor".equals(constraint.getNodeTaintsPolicy())
            || node.taints().stream()
                .filter(t -> !"PreferNoSchedule".equals(t.getEffect()))
                .allMatch(t -> Tolerations.tolerated(t, pod.pod().getSpec().getTolerations()));
    return affinity && taints;
  }

  private static long countMatchingPods(
      PodInfo pod, TopologySpreadConstraint constraint, NodeInfo node) {
    long count = 0;
    for (PodInfo other : node.pods()) {
      boolean same =
          other.namespace().equals(pod.namespace())
              && !other.terminating()
              && LabelSelectors.matches(constraint.getLabelSelector(), other.labels())
              && InterPodAffinity.keysMatch(constraint.getMatchLabelKeys(), pod, other, true);
      count += same ? 1 : 0;
    }
    return count;
  }

  private static List<TopologySpreadConstraint> podConstraints(PodInfo pod) {
    return pod.pod().getSpec().getTopologySpreadConstraints();
  }

  private List<TopologySpreadConstraint> constraints(
      PodInfo pod, ClusterSnapshot snapshot, String whenUnsatisfiable) {
    return constraints(pod, snapshot).stream()
        .filter(one -> whenUnsatisfiable.equals(one.getWhenUnsatisfiable()))
        .toList();
  }

  /** Returns the pod's constraints, or else the defaults with the selector of the pod's owners. */
  private List<TopologySpreadConstraint> constraints(PodInfo pod, ClusterSnapshot snapshot) {
    if (!podConstraints(pod).isEmpty() || (defaults != null && defaults.isEmpty())) {
      return podConstraints(pod);
    }
    Optional<LabelSelector> selector = snapshot.owners().selectorOf(pod);
    if (selector.isEmpty()) {
      return List.of();
    }
    LabelSelector found = selector.get();
    return defaults == null
        ? List.of(softConstraint(HOSTNAME, 3, found), softConstraint(ZONE, 5, found))
        : defaults.stream()
            .map(one -> new TopologySpreadConstraintBuilder(one).withLabelSelector(found).build())
            .toList();
  }

  private static TopologySpreadConstraint softConstraint(
      String key, int skew, LabelSelector selector) {
    return new TopologySpreadConstraintBuilder()
        .withTopologyKey(key)
        .withMaxSkew(skew)
        .withWhenUnsatisfiable("ScheduleAnyway")
        .withLabelSelector(selector)
        .build();
  }

  @Override
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, FeasibleNodes nodes) {
    List<TopologySpreadConstraint> softConstraints = constraints(pod, snapshot, "ScheduleAnyway");
    long[] scores = new long[nodes.size()];
    if (softConstraints.isEmpty()) {
      Arrays.fill(scores, MAX_SCORE);
      return scores;
    }
    // The system defaults spread across nodes even if the nodes have no zone label.
    List<String> keys =
        podConstraints(pod).isEmpty() && defaults == null ? List.of() : keys(softConstraints);
    List<NodeInfo> labelled = new ArrayList<>(scores.length);
    for (int i = 0; i < scores.length; i++) {
      if (hasAllKeys(nodes.get(i), keys)) {
        labelled.add(nodes.get(i));
      }
    }
    long[] labelledScores = scoreNodes(pod, snapshot, labelled, softConstraints, keys);
    int next = 0;
    for (int i = 0; i < scores.length; i++) {
      scores[i] = hasAllKeys(nodes.get(i), keys) ? labelledScores[next++] : 0;
    }
    return scores;
  }

  private long[] scoreNodes(
      PodInfo pod,
      ClusterSnapshot snapshot,
      List<NodeInfo> nodes,
      List<TopologySpreadConstraint> softConstraints,
      List<String> keys) {
    long[] scores = new long[nodes.size()];
    double[] totals = new double[scores.length];
    for (TopologySpreadConstraint constraint : softConstraints) {
      String key = constraint.getTopologyKey();
      Map<String, Long> pods = domainTotals(pod, constraint, keys, snapshot).pods().of(key);
      @Nullable String[] values = new String[scores.length];
      Set<@Nullable String> domains = HashSet.newHashSet(values.length);
      for (int i = 0; i < values.length; i++) {
        values[i] = nodes.get(i).labels().get(key);
        domains.add(values[i]);
      }
      double weight = Math.log(domains.size() + 2);
      for (int i = 0; i < scores.length; i++) {
        String value = values[i];
        if (value != null) {
          totals[i] += pods.getOrDefault(value, 0L) * weight + constraint.getMaxSkew() - 1;
        }
      }
    }
    double max = 0;
    double min = Double.MAX_VALUE;
    for (double total : totals) {
      max = Math.max(max, total);
      min = Math.min(min, total);
    }
    for (int i = 0; i < scores.length; i++) {
      scores[i] = max == 0 ? MAX_SCORE : Math.round(MAX_SCORE * (max + min - totals[i]) / max);
    }
    return scores;
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(
        ClusterEvent.NODE_ADDED,
        ClusterEvent.NODE_DELETED,
        ClusterEvent.NODE_LABELS,
        ClusterEvent.NODE_TAINTS,
        ClusterEvent.POD_TERMINATING,
        ClusterEvent.POD_ASSIGNED,
        ClusterEvent.POD_DELETED);
  }
}
