package kontiki.orchestrator.scheduler;

import java.util.List;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import kontiki.orchestrator.scheduler.plugin.FilterPlugin;
import kontiki.orchestrator.scheduler.plugin.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Runs the filter plugins for one pod against the nodes of a snapshot, both with and without the
 * pods nominated to each node. Pure.
 */
final class Fitting {
  /** The first filter that rejected the node. */
  record Refusal(FilterPlugin filter, Verdict.Refused verdict) {}

  private final List<FilterPlugin> filters;
  private final List<FilterPlugin.NodeTest> tests;
  private final Snapshot now;
  private final Snapshot then;
  private final List<FilterPlugin.NodeTest> laterTests;

  Fitting(List<FilterPlugin> filters, PodInfo pod, Snapshot snapshot) {
    this.filters = filters;
    this.now = snapshot;
    this.then = snapshot.withPromisesKept(pod);
    this.tests = filters.stream().map(filter -> filter.prepare(pod, now)).toList();
    this.laterTests =
        then == now ? tests : filters.stream().map(filter -> filter.prepare(pod, then)).toList();
  }

  /**
   * @param index the node's index in the snapshot
   * @return null if the pod fits
   */
  @Nullable Refusal test(int index) {
    NodeInfo node = now.nodes().get(index);
    Refusal refusal = test(tests, node);
    NodeInfo later = then.nodes().get(index);
    return refusal != null || later == node ? refusal : test(laterTests, later);
  }

  private @Nullable Refusal test(List<FilterPlugin.NodeTest> prepared, NodeInfo node) {
    for (int i = 0; i < prepared.size(); i++) {
      if (verdict(filters.get(i), prepared.get(i), node) instanceof Verdict.Refused refused) {
        return new Refusal(filters.get(i), refused);
      }
    }
    return null;
  }

  /** Rejects the node if the plugin throws, so that the other nodes are still evaluated. */
  static Verdict verdict(FilterPlugin filter, FilterPlugin.NodeTest test, NodeInfo node) {
    try {
      return test.test(node);
    } catch (RuntimeException e) {
      return Verdict.never(
          "node(s) caused plugin "
              + filter.name()
              + " to fail with "
              + e.getClass().getSimpleName());
    }
  }
}
