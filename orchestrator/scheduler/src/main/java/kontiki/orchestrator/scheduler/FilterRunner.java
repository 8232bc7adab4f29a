package kontiki.orchestrator.scheduler;

import java.util.List;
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
  }

  /**
   * @param index the node's index in the snapshot
   * @return null if the pod fits
   */
  @Nullable Rejection test(int index) {
    NodeInfo node = current.nodes().get(index);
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
