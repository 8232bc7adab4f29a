package kontiki.orchestrator.scheduler;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.plugin.ClusterEvent;
import kontiki.orchestrator.scheduler.plugin.FilterPlugin;
import kontiki.orchestrator.scheduler.plugin.FilterStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster events that may make an unschedulable pod schedulable. Pure.
 *
 * @param changes the event types that could resolve a rejection
 * @param nodeRequirements the tests that a node must pass regardless of the pods on it
 */
record QueueingHints(Set<ClusterEvent> changes, List<FilterPlugin.NodeTest> nodeRequirements) {
  private static final Logger LOG = LoggerFactory.getLogger(QueueingHints.class);

  QueueingHints {
    changes = Set.copyOf(changes);
    nodeRequirements = List.copyOf(nodeRequirements);
  }

  /** A node was added ({@code before} is null) or updated. Both versions omit their pods. */
  record NodeChange(Set<ClusterEvent> kinds, @Nullable NodeInfo before, NodeInfo after) {}

  /**
   * Ignores changes after which the node still fails the requirements. The change that makes the
   * node pass therefore counts whatever its type: a new node is tainted until it is ready.
   */
  boolean mayHelp(NodeChange change) {
    NodeInfo before = change.before();
    return meetsRequirements(change.after())
        && (!Collections.disjoint(changes, change.kinds())
            || (before != null && !meetsRequirements(before)));
  }

  private boolean meetsRequirements(NodeInfo node) {
    return nodeRequirements.stream().allMatch(requirement -> fits(requirement, node));
  }

  /** A test that throws passes, so the pod is retried and that attempt reports the error. */
  private static boolean fits(FilterPlugin.NodeTest requirement, NodeInfo node) {
    try {
      return requirement.test(node) instanceof FilterStatus.Fits;
    } catch (RuntimeException e) {
      LOG.debug("node={} event=hint-failed", node.name(), e);
      return true;
    }
  }
}
