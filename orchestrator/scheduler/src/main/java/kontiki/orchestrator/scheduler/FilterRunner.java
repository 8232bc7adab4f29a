package kontiki.orchestrator.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.plugin.FilterPlugin;
import kontiki.orchestrator.scheduler.plugin.FilterStatus;
import org.jspecify.annotations.Nullable;

/**
 * Runs the filter plugins for one pod against the nodes of a snapshot, both with and without the
 * pods nominated to each node. Pure.
 */
final class FilterRunner {
  /** The first filter that rejected the node. */
  record Rejection(FilterPlugin filter, FilterStatus.Rejected status) {}

  /** The nodes to which a plugin limits the pod, and the rejection of all others. */
  private record Candidates(Set<String> names, Rejection others) {}

  private final List<Candidates> candidates = new ArrayList<>();
  private final List<FilterPlugin> filters;
  private final List<FilterPlugin.NodeTest> tests;
  private final ClusterSnapshot current;
  private final ClusterSnapshot withNominated;
  private final List<FilterPlugin.NodeTest> nominatedTests;

  FilterRunner(List<FilterPlugin> filters, PodInfo pod, ClusterSnapshot snapshot) {
    this.filters = filters;
    this.current = snapshot;
    this.withNominated = snapshot.withNominatedPods(pod);
    this.tests = filters.stream().map(filter -> filter.prepare(pod, current)).toList();
    this.nominatedTests =
        withNominated == current
            ? tests
            : filters.stream().map(filter -> filter.prepare(pod, withNominated)).toList();
    for (FilterPlugin filter : filters) {
      filter
          .candidateNodes(pod)
          .ifPresent(names -> {
            String reason =
                names.isEmpty()
                    ? "pod affinity terms conflict"
                    : "node(s) didn't satisfy plugin(s) [" + filter.name() + "]";
            var status = new FilterStatus.Rejected(List.of(reason), false, names.isEmpty());
            candidates.add(new Candidates(names, new Rejection(filter, status)));
          });
    }
  }

  /** Returns a rejection that depends only on the pod, and so applies to all nodes; or null. */
  @Nullable Rejection testPod() {
    for (int i = 0; i < tests.size(); i++) {
      if (runFilter(filters.get(i), tests.get(i), current.nodes().getFirst())
              instanceof FilterStatus.Rejected refused
          && refused.isPodLevel()) {
        return new Rejection(filters.get(i), refused);
      }
    }
    return null;
  }

  /**
   * @param index the node's index in the snapshot
   * @return null if the pod fits
   */
  @Nullable Rejection test(int index) {
    NodeInfo node = current.nodes().get(index);
    for (Candidates limit : candidates) {
      if (!limit.names().contains(node.name())) {
        return limit.others();
      }
    }
    Rejection rejection = test(tests, node);
    NodeInfo nodeWithNominated = withNominated.nodes().get(index);
    return rejection != null || nodeWithNominated == node
        ? rejection
        : test(nominatedTests, nodeWithNominated);
  }

  private @Nullable Rejection test(List<FilterPlugin.NodeTest> prepared, NodeInfo node) {
    for (int i = 0; i < prepared.size(); i++) {
      if (runFilter(filters.get(i), prepared.get(i), node)
          instanceof FilterStatus.Rejected refused) {
        return new Rejection(filters.get(i), refused);
      }
    }
    return null;
  }

  /** Rejects the node if the plugin throws, so that the other nodes are still evaluated. */
  static FilterStatus runFilter(FilterPlugin filter, FilterPlugin.NodeTest test, NodeInfo node) {
    try {
      return test.test(node);
    } catch (RuntimeException e) {
      return FilterStatus.unresolvable(
          "node(s) caused plugin "
              + filter.name()
              + " to fail with "
              + e.getClass().getSimpleName());
    }
  }
}
