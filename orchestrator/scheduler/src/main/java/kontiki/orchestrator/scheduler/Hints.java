package kontiki.orchestrator.scheduler;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.plugin.ClusterChange;
import kontiki.orchestrator.scheduler.plugin.FilterPlugin;
import kontiki.orchestrator.scheduler.plugin.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * The cluster events that may make an unschedulable pod schedulable. Pure.
 *
 * @param changes the event types that could resolve a rejection
 * @param demands the tests that a node must pass regardless of the pods on it
 */
record Hints(Set<ClusterChange> changes, List<FilterPlugin.NodeTest> demands) {
  Hints {
    changes = Set.copyOf(changes);
    demands = List.copyOf(demands);
  }

  /**
   * A node was added or updated. Both versions are given without their pods.
   *
   * @param before null if the node is new
   */
  record NodeChange(Set<ClusterChange> kinds, @Nullable NodeInfo before, NodeInfo now) {}

  /**
   * Ignores changes after which the node still fails the requirements. The change that makes the
   * node pass therefore counts whatever its type: a new node is tainted until it is ready.
   */
  boolean mayHelp(NodeChange change) {
    NodeInfo before = change.before();
    return suits(change.now())
        && (!Collections.disjoint(changes, change.kinds()) || (before != null && !suits(before)));
  }

  private boolean suits(NodeInfo node) {
    return demands.stream().allMatch(demand -> fits(demand, node));
  }

  /**
   * A test that throws counts as passed: the pod is retried, and that attempt reports the error.
   */
  private static boolean fits(FilterPlugin.NodeTest demand, NodeInfo node) {
    try {
      return demand.test(node) instanceof Verdict.Fits;
    } catch (RuntimeException e) {
      return true;
    }
  }
}
