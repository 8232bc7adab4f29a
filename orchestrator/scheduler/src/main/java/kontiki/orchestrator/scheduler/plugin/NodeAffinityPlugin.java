package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.PreferredSchedulingTerm;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.objects.NodeSelectors;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.jspecify.annotations.Nullable;

/** The NodeAffinity plugin, which applies the pod's node selector and node affinity. */
public final class NodeAffinityPlugin implements FilterPlugin, ScorePlugin {
  private static final FilterStatus ADDED_AFFINITY_MISMATCH =
      FilterStatus.unresolvable("node(s) didn't match scheduler-enforced node affinity");
  private static final FilterStatus MISMATCH =
      FilterStatus.unresolvable("node(s) didn't match Pod's node affinity/selector");

  private final @Nullable NodeAffinity addedAffinity;

  /** The added affinity, which may be null, applies to every pod in addition to its own. */
  public NodeAffinityPlugin(@Nullable NodeAffinity addedAffinity) {
    this.addedAffinity = addedAffinity;
  }

  @Override
  public String name() {
    return "NodeAffinity";
  }

  @Override
  public boolean isNodeLocal() {
    return true;
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    return node -> {
      if (!matchesAddedAffinity(node)) {
        return ADDED_AFFINITY_MISMATCH;
      }
      return matches(pod, node) ? FilterStatus.OK : MISMATCH;
    };
  }

  @Override
  public Optional<Set<String>> candidateNodes(PodInfo pod) {
    NodeAffinity affinity = affinity(pod);
    var required =
        affinity == null ? null : affinity.getRequiredDuringSchedulingIgnoredDuringExecution();
    if (required == null || required.getNodeSelectorTerms().isEmpty()) {
      return Optional.empty();
    }
    Set<String> names = new HashSet<>();
    for (var term : required.getNodeSelectorTerms()) {
      List<List<String>> lists =
          term.getMatchFields().stream()
              .filter(
                  rule -> "metadata.name".equals(rule.getKey()) && "In".equals(rule.getOperator()))
              .map(rule -> rule.getValues())
              .toList();
      if (lists.isEmpty()) {
        return Optional.empty();
      }
      lists.getFirst().stream()
          .filter(name -> lists.stream().allMatch(list -> list.contains(name)))
          .forEach(names::add);
    }
    return Optional.of(names);
  }

  private boolean matchesAddedAffinity(NodeInfo node) {
    var required =
        addedAffinity == null
            ? null
            : addedAffinity.getRequiredDuringSchedulingIgnoredDuringExecution();
    return required == null
        || NodeSelectors.matchesAny(required.getNodeSelectorTerms(), node.node());
  }

  /** Returns whether the node matches the pod's node selector and required node affinity. */
  static boolean matches(PodInfo pod, NodeInfo node) {
    return NodeSelectors.matches(pod.pod().getSpec(), node.node());
  }

  private static @Nullable NodeAffinity affinity(PodInfo pod) {
    Affinity affinity = pod.pod().getSpec().getAffinity();
    return affinity == null ? null : affinity.getNodeAffinity();
  }

  @Override
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, FeasibleNodes nodes) {
    NodeAffinity own = affinity(pod);
    if (own == null && addedAffinity == null) {
      return new long[nodes.size()];
    }
    long[] scores =
        nodes.scoreEach(this, node -> preference(own, node) + preference(addedAffinity, node));
    return ScorePlugin.normalize(scores, false);
  }

  /** Returns the total weight of the preferred terms that the node matches. */
  private static int preference(@Nullable NodeAffinity affinity, NodeInfo node) {
    if (affinity == null) {
      return 0;
    }
    int sum = 0;
    for (PreferredSchedulingTerm term :
        affinity.getPreferredDuringSchedulingIgnoredDuringExecution()) {
      if (NodeSelectors.matches(term.getPreference(), node.node())) {
        sum += term.getWeight();
      }
    }
    return sum;
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.NODE_LABELS);
  }
}
