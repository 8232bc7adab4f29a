package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Tolerations;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Spreads matching pods evenly across topology domains. Pods without constraints use the system
 * defaults, which spread the pods of the same Service and controller across nodes and zones. Not
 * thread-safe; handles one scheduling attempt at a time.
 */
public final class PodTopologySpread implements FilterPlugin, ScorePlugin {
  private static final String HOSTNAME = "kubernetes.io/hostname";
  private static final String ZONE = "topology.kubernetes.io/zone";
  private static final String REFUSED = "node(s) didn't match pod topology spread constraints";

  private final Tally<Question, Crowds> tally = new Tally<>();
  private final @Nullable List<TopologySpreadConstraint> defaults;

  /**
   * @param defaults the constraints for pods that have none; null for the system defaults
   */
  public PodTopologySpread(@Nullable List<TopologySpreadConstraint> defaults) {
    this.defaults = defaults == null ? null : List.copyOf(defaults);
  }

  @Override
  public String name() {
    return "PodTopologySpread";
  }

  @Override
  public NodeTest prepare(PodInfo pod, Snapshot snapshot) {
    List<Count> counts = new ArrayList<>();
    List<TopologySpreadConstraint> rules = constraints(pod, snapshot, "DoNotSchedule");
    for (TopologySpreadConstraint rule : rules) {
      counts.add(Count.of(rule, crowds(pod, rule, keys(rules), snapshot)));
    }
    if (counts.isEmpty()) {
      return NodeTest.ALL;
    }
    return node -> test(pod, node, counts);
  }

  private static Verdict test(PodInfo pod, NodeInfo node, List<Count> counts) {
    for (Count count : counts) {
      TopologySpreadConstraint constraint = count.constraint();
      String value = node.labels().get(constraint.getTopologyKey());
      if (value == null) {
        return Verdict.never(REFUSED + " (missing required label)");
      }
      int self = LabelSelectors.matches(constraint.getLabelSelector(), pod.labels()) ? 1 : 0;
      long here = count.pods().getOrDefault(value, 0L);
      if (here + self - count.least() > constraint.getMaxSkew()) {
        return Verdict.refused(REFUSED);
      }
    }
    return Verdict.OK;
  }

  /** The number of matching pods in each eligible domain, and the global minimum. */
  private record Count(TopologySpreadConstraint constraint, Map<String, Long> pods, long least) {
    static Count of(TopologySpreadConstraint constraint, Crowds crowds) {
      String key = constraint.getTopologyKey();
      Map<String, Long> pods = crowds.pods().of(key);
      Set<String> places = crowds.nodes().of(key).keySet();
      long least = places.stream().mapToLong(one -> pods.getOrDefault(one, 0L)).min().orElse(0);
      Integer domains = constraint.getMinDomains();
      boolean tooFew = domains != null && places.size() < domains;
      return new Count(constraint, pods, tooFew ? 0 : least);
    }
  }

  /**
   * The totals for each eligible domain.
   *
   * @param nodes the number of nodes
   * @param pods the number of matching pods
   */
  private record Crowds(Tally.Places nodes, Tally.Places pods) {
    static Crowds none() {
      return new Crowds(new Tally.Places(), new Tally.Places());
    }
  }

  /** The inputs of the cached totals, apart from the nodes. */
  private record Question(
      String namespace,
      TopologySpreadConstraint constraint,
      List<String> keys,
      List<@Nullable String> ownValues,
      @Nullable Map<String, String> nodeSelector,
      @Nullable NodeAffinity affinity,
      @Nullable List<Toleration> tolerations) {

    static Question of(PodInfo pod, TopologySpreadConstraint constraint, List<String> keys) {
      List<@Nullable String> values = new ArrayList<>();
      constraint.getMatchLabelKeys().forEach(key -> values.add(pod.labels().get(key)));
      PodSpec spec = pod.pod().getSpec();
      Affinity affinity = spec.getAffinity();
      return new Question(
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

  private static boolean hasAll(NodeInfo node, List<String> keys) {
    return node.labels().keySet().containsAll(keys);
  }

  /**
   * @param keys the topology keys that a node must have to be counted
   */
  private Crowds crowds(
      PodInfo pod, TopologySpreadConstraint constraint, List<String> keys, Snapshot snapshot) {
    String key = constraint.getTopologyKey();
    return tally.of(
        Question.of(pod, constraint, keys),
        snapshot,
        Crowds::none,
        (crowds, node, sign) -> {
          if (hasAll(node, keys) && counts(pod, constraint, node)) {
            crowds.nodes().add(key, node, sign);
            crowds.pods().add(key, node, sign * like(pod, constraint, node));
          }
        });
  }

  private static boolean counts(PodInfo pod, TopologySpreadConstraint constraint, NodeInfo node) {
    boolean affinity =
        "Ignore".equals(constraint.getNodeAffinityPolicy()) || NodeAffinityRule.matches(pod, node);
    boolean taints =
        !"Honor".equals(constraint.getNodeTaintsPolicy())
            || node.taints().stream()
                .filter(t -> !"PreferNoSchedule".equals(t.getEffect()))
                .allMatch(t -> Tolerations.tolerated(t, pod.pod().getSpec().getTolerations()));
    return affinity && taints;
  }

  private static long like(PodInfo pod, TopologySpreadConstraint constraint, NodeInfo node) {
    long count = 0;
    for (PodInfo other : node.pods()) {
      boolean same =
          other.namespace().equals(pod.namespace())
              && !other.terminating()
              && LabelSelectors.matches(constraint.getLabelSelector(), other.labels());
      count += same && sameKeys(constraint, pod, other) ? 1 : 0;
    }
    return count;
  }

  private static boolean sameKeys(TopologySpreadConstraint constraint, PodInfo pod, PodInfo other) {
    for (String key : constraint.getMatchLabelKeys()) {
      String own = pod.labels().get(key);
      if (own != null && !own.equals(other.labels().get(key))) {
        return false;
      }
    }
    return true;
  }

  private static List<TopologySpreadConstraint> own(PodInfo pod) {
    return pod.pod().getSpec().getTopologySpreadConstraints();
  }

  private List<TopologySpreadConstraint> constraints(
      PodInfo pod, Snapshot snapshot, String whenUnsatisfiable) {
    return constraints(pod, snapshot).stream()
        .filter(one -> whenUnsatisfiable.equals(one.getWhenUnsatisfiable()))
        .toList();
  }

  /** Returns the pod's constraints, or else the defaults with the selector of the pod's owners. */
  private List<TopologySpreadConstraint> constraints(PodInfo pod, Snapshot snapshot) {
    if (!own(pod).isEmpty() || (defaults != null && defaults.isEmpty())) {
      return own(pod);
    }
    Optional<LabelSelector> selector = snapshot.owners().selectorOf(pod);
    if (selector.isEmpty()) {
      return List.of();
    }
    LabelSelector found = selector.get();
    return defaults == null
        ? List.of(wish(HOSTNAME, 3, found), wish(ZONE, 5, found))
        : defaults.stream()
            .map(one -> new TopologySpreadConstraintBuilder(one).withLabelSelector(found).build())
            .toList();
  }

  private static TopologySpreadConstraint wish(String key, int skew, LabelSelector selector) {
    return new TopologySpreadConstraintBuilder()
        .withTopologyKey(key)
        .withMaxSkew(skew)
        .withWhenUnsatisfiable("ScheduleAnyway")
        .withLabelSelector(selector)
        .build();
  }

  @Override
  public long[] score(PodInfo pod, Snapshot snapshot, List<NodeInfo> nodes) {
    List<TopologySpreadConstraint> wishes = constraints(pod, snapshot, "ScheduleAnyway");
    // The system defaults spread across nodes even if the nodes have no zone label.
    List<String> keys = own(pod).isEmpty() && defaults == null ? List.of() : keys(wishes);
    if (keys.isEmpty()) {
      return compare(pod, snapshot, nodes, wishes, keys);
    }
    List<NodeInfo> labelled = nodes.stream().filter(node -> hasAll(node, keys)).toList();
    long[] compared = compare(pod, snapshot, labelled, wishes, keys);
    long[] scores = new long[nodes.size()];
    int next = 0;
    for (int i = 0; i < scores.length; i++) {
      scores[i] = hasAll(nodes.get(i), keys) ? compared[next++] : 0;
    }
    return scores;
  }

  private long[] compare(
      PodInfo pod,
      Snapshot snapshot,
      List<NodeInfo> nodes,
      List<TopologySpreadConstraint> wishes,
      List<String> keys) {
    long[] scores = new long[nodes.size()];
    double[] crowds = new double[scores.length];
    for (TopologySpreadConstraint wish : wishes) {
      String key = wish.getTopologyKey();
      Map<String, Long> pods = crowds(pod, wish, keys, snapshot).pods().of(key);
      long places = nodes.stream().map(node -> node.labels().get(key)).distinct().count();
      double weight = Math.log(places + 2);
      for (int i = 0; i < scores.length; i++) {
        String value = nodes.get(i).labels().get(key);
        if (value != null) {
          crowds[i] += pods.getOrDefault(value, 0L) * weight + wish.getMaxSkew() - 1;
        }
      }
    }
    double most = 0;
    double least = Double.MAX_VALUE;
    for (double crowd : crowds) {
      most = Math.max(most, crowd);
      least = Math.min(least, crowd);
    }
    for (int i = 0; i < scores.length; i++) {
      scores[i] = most == 0 ? MOST : Math.round(MOST * (most + least - crowds[i]) / most);
    }
    return scores;
  }

  @Override
  public Set<ClusterChange> helpedBy() {
    return Set.of(
        ClusterChange.NODE_ADDED,
        ClusterChange.NODE_GONE,
        ClusterChange.NODE_LABELS,
        ClusterChange.NODE_TAINTS,
        ClusterChange.POD_ENDING,
        ClusterChange.POD_PLACED,
        ClusterChange.POD_GONE);
  }
}
