package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.plugin.NodeAggregateCache.TopologyCounts;
import org.jspecify.annotations.Nullable;

/**
 * Implements pod affinity and anti-affinity, for both the incoming pod and existing pods. Not
 * thread-safe; handles one scheduling attempt at a time.
 */
public final class InterPodAffinity implements FilterPlugin, ScorePlugin {
  private static final FilterStatus AFFINITY_MISMATCH =
      FilterStatus.unresolvable("node(s) didn't match pod affinity rules");
  private static final FilterStatus ANTI_AFFINITY_MISMATCH =
      FilterStatus.unschedulable("node(s) didn't match pod anti-affinity rules");
  private static final FilterStatus EXISTING_ANTI_AFFINITY_MISMATCH =
      FilterStatus.unschedulable("node(s) didn't satisfy existing pods anti-affinity rules");

  private final NodeAggregateCache<CacheKey, TermCounts> filterCache = new NodeAggregateCache<>();
  private final NodeAggregateCache<CacheKey, TopologyCounts> scoreCache =
      new NodeAggregateCache<>();
  private final NodeAggregateCache<String, int[]> podsWithTerms = new NodeAggregateCache<>();
  private final int hardPodAffinityWeight;
  private final boolean ignoreExistingPreferredTerms;
  private Map<String, Map<String, String>> namespaceLabels = Map.of();

  /**
   * @param hardPodAffinityWeight the score weight of an existing pod's required affinity to the
   *     incoming pod
   * @param ignoreExistingPreferredTerms whether to ignore the preferred terms of existing pods
   */
  public InterPodAffinity(int hardPodAffinityWeight, boolean ignoreExistingPreferredTerms) {
    this.hardPodAffinityWeight = hardPodAffinityWeight;
    this.ignoreExistingPreferredTerms = ignoreExistingPreferredTerms;
  }

  @Override
  public String name() {
    return "InterPodAffinity";
  }

  /** The inputs of the cached counts, apart from the nodes and the namespace labels. */
  private record CacheKey(
      String namespace,
      Map<String, String> labels,
      List<PodAffinityTerm> affinity,
      List<PodAffinityTerm> antiAffinity,
      List<WeightedPodAffinityTerm> preferred,
      List<WeightedPodAffinityTerm> avoided) {
    static CacheKey of(PodInfo pod) {
      return new CacheKey(
          pod.namespace(),
          pod.labels(),
          pod.affinity(),
          pod.antiAffinity(),
          pod.preferredAffinity(),
          pod.preferredAntiAffinity());
    }
  }

  /**
   * The matching pods in each topology domain.
   *
   * @param existingAntiAffinityCounts existing pods whose anti-affinity matches the incoming pod
   * @param avoided pods that match the incoming pod's anti-affinity
   * @param affinityCounts for each affinity term, the pods that match all affinity terms
   */
  private record TermCounts(
      TopologyCounts existingAntiAffinityCounts,
      TopologyCounts avoided,
      List<TopologyCounts> affinityCounts) {
    static TermCounts none(PodInfo pod) {
      List<TopologyCounts> affinityCounts =
          pod.affinity().stream().map(_ -> new TopologyCounts()).toList();
      return new TermCounts(new TopologyCounts(), new TopologyCounts(), affinityCounts);
    }
  }

  private void invalidateOnNamespaceChange(ClusterSnapshot snapshot) {
    if (snapshot.namespaceLabels() != namespaceLabels) {
      namespaceLabels = snapshot.namespaceLabels();
      filterCache.clear();
      scoreCache.clear();
    }
  }

  /** Returns whether this pod or any pod on a node has affinity or anti-affinity terms. */
  private boolean applies(PodInfo pod, ClusterSnapshot snapshot) {
    return pod.hasAffinityTerms()
        || podsWithTerms
                .of(
                    name(),
                    snapshot,
                    () -> new int[1],
                    (sum, node, sign) -> sum[0] += sign * node.podsWithAffinity().size())[0]
            > 0;
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    if (!applies(pod, snapshot)) {
      return NodeTest.ALL;
    }
    invalidateOnNamespaceChange(snapshot);
    TermCounts counts =
        filterCache.of(
            CacheKey.of(pod),
            snapshot,
            () -> TermCounts.none(pod),
            (sums, node, sign) -> countNode(sums, pod, node, sign, snapshot));
    if (pod.affinity().isEmpty()
        && counts.avoided().isEmpty()
        && counts.existingAntiAffinityCounts().isEmpty()) {
      return NodeTest.ALL;
    }
    boolean anyMatch = counts.affinityCounts().stream().anyMatch(domains -> !domains.isEmpty());
    boolean isFirstOfGroup = !anyMatch && matchesItself(pod, snapshot);
    return node -> test(pod, node, counts, isFirstOfGroup);
  }

  private static void countNode(
      TermCounts sums, PodInfo pod, NodeInfo node, int sign, ClusterSnapshot snapshot) {
    for (PodInfo other : node.podsWithAffinity()) {
      for (PodAffinityTerm term : other.antiAffinity()) {
        if (matches(term, other, pod, snapshot)) {
          sums.existingAntiAffinityCounts().add(term.getTopologyKey(), node, sign);
        }
      }
    }
    if (pod.affinity().isEmpty() && pod.antiAffinity().isEmpty()) {
      return;
    }
    for (PodInfo other : node.pods()) {
      for (PodAffinityTerm term : pod.antiAffinity()) {
        if (matches(term, pod, other, snapshot)) {
          sums.avoided().add(term.getTopologyKey(), node, sign);
        }
      }
      if (pod.affinity().stream().allMatch(term -> matches(term, pod, other, snapshot))) {
        for (int i = 0; i < pod.affinity().size(); i++) {
          sums.affinityCounts().get(i).add(pod.affinity().get(i).getTopologyKey(), node, sign);
        }
      }
    }
  }

  private static boolean matchesItself(PodInfo pod, ClusterSnapshot snapshot) {
    return pod.affinity().stream().allMatch(term -> matches(term, pod, pod, snapshot));
  }

  private static FilterStatus test(
      PodInfo pod, NodeInfo node, TermCounts counts, boolean isFirstOfGroup) {
    for (int i = 0; i < pod.affinity().size(); i++) {
      String label = pod.affinity().get(i).getTopologyKey();
      String value = node.labels().get(label);
      // The first pod of a group with affinity to itself may go to any domain.
      if (counts.affinityCounts().get(i).at(label, value) == 0
          && !(isFirstOfGroup && value != null)) {
        return AFFINITY_MISMATCH;
      }
    }
    if (counts.avoided().hasAnyFor(node)) {
      return ANTI_AFFINITY_MISMATCH;
    }
    return counts.existingAntiAffinityCounts().hasAnyFor(node)
        ? EXISTING_ANTI_AFFINITY_MISMATCH
        : FilterStatus.OK;
  }

  @Override
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, FeasibleNodes nodes) {
    long[] scores = new long[nodes.size()];
    if (!applies(pod, snapshot)) {
      return scores;
    }
    invalidateOnNamespaceChange(snapshot);
    TopologyCounts weights =
        scoreCache.of(
            CacheKey.of(pod),
            snapshot,
            TopologyCounts::new,
            (sums, node, sign) -> addWeights(sums, pod, node, sign, snapshot));
    if (weights.isEmpty()) {
      return scores;
    }
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int i = 0; i < scores.length; i++) {
      scores[i] = weights.at(nodes.get(i));
      min = Math.min(min, scores[i]);
      max = Math.max(max, scores[i]);
    }
    for (int i = 0; i < scores.length; i++) {
      scores[i] = max == min ? 0 : MAX_SCORE * (scores[i] - min) / (max - min);
    }
    return scores;
  }

  private void addWeights(
      TopologyCounts sums, PodInfo pod, NodeInfo node, int sign, ClusterSnapshot snapshot) {
    boolean hasPreferredTerms =
        !pod.preferredAffinity().isEmpty() || !pod.preferredAntiAffinity().isEmpty();
    for (PodInfo other : hasPreferredTerms ? node.pods() : node.podsWithAffinity()) {
      addWeights(sums, pod.preferredAffinity(), sign, pod, other, node, snapshot);
      addWeights(sums, pod.preferredAntiAffinity(), -sign, pod, other, node, snapshot);
      if (!ignoreExistingPreferredTerms) {
        addWeights(sums, other.preferredAffinity(), sign, other, pod, node, snapshot);
        addWeights(sums, other.preferredAntiAffinity(), -sign, other, pod, node, snapshot);
      }
      for (PodAffinityTerm term : other.affinity()) {
        if (matches(term, other, pod, snapshot)) {
          sums.add(term.getTopologyKey(), node, (long) sign * hardPodAffinityWeight);
        }
      }
    }
  }

  private static void addWeights(
      TopologyCounts sums,
      List<WeightedPodAffinityTerm> terms,
      int sign,
      PodInfo owner,
      PodInfo target,
      NodeInfo node,
      ClusterSnapshot snapshot) {
    for (WeightedPodAffinityTerm weighted : terms) {
      PodAffinityTerm term = weighted.getPodAffinityTerm();
      if (matches(term, owner, target, snapshot)) {
        sums.add(term.getTopologyKey(), node, (long) sign * weighted.getWeight());
      }
    }
  }

  /** Returns whether a term of the owner pod matches the target pod. */
  private static boolean matches(
      PodAffinityTerm term, PodInfo owner, PodInfo target, ClusterSnapshot snapshot) {
    List<String> namespaces = term.getNamespaces();
    boolean byName =
        namespaces.isEmpty() && term.getNamespaceSelector() == null
            ? target.namespace().equals(owner.namespace())
            : namespaces.contains(target.namespace());
    boolean byLabels =
        term.getNamespaceSelector() != null
            && LabelSelectors.matches(
                term.getNamespaceSelector(), snapshot.labelsOfNamespace(target.namespace()));
    return (byName || byLabels)
        && LabelSelectors.matches(term.getLabelSelector(), target.labels())
        && keysMatch(term.getMatchLabelKeys(), owner, target, true)
        && keysMatch(term.getMismatchLabelKeys(), owner, target, false);
  }

  /** Applies {@code matchLabelKeys} if {@code equal} is true, or else {@code mismatchLabelKeys}. */
  static boolean keysMatch(
      @Nullable List<String> keys, PodInfo owner, PodInfo target, boolean equal) {
    if (keys == null) {
      return true;
    }
    for (String key : keys) {
      String own = owner.labels().get(key);
      if (own != null && own.equals(target.labels().get(key)) != equal) {
        return false;
      }
    }
    return true;
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(
        ClusterEvent.NODE_ADDED,
        ClusterEvent.NODE_DELETED,
        ClusterEvent.NODE_LABELS,
        ClusterEvent.POD_ASSIGNED,
        ClusterEvent.POD_DELETED,
        ClusterEvent.NAMESPACE);
  }
}
