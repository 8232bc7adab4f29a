package kontiki.orchestrator.controllers.podgc;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.nodelifecycle.NodeHealth;

/**
 * The pods to force-delete. Pure.
 *
 * @param orphaned pods on nodes that no longer exist
 * @param unscheduled terminating pods that were never scheduled, so no kubelet confirms their
 *     deletion
 * @param outOfService terminating pods on nodes with the out-of-service taint
 * @param finished finished pods above the threshold
 */
record PodGcPlan(
    List<Pod> orphaned, List<Pod> unscheduled, List<Pod> outOfService, List<Pod> finished) {
  /**
   * Computes the plan.
   *
   * @param nodes all nodes, by name
   * @param threshold how many finished pods are kept; all if it is not positive
   */
  static PodGcPlan decide(List<Pod> pods, Map<String, Node> nodes, int threshold) {
    List<Pod> orphaned = new ArrayList<>();
    List<Pod> unscheduled = new ArrayList<>();
    List<Pod> outOfService = new ArrayList<>();
    List<Pod> finished = new ArrayList<>();
    for (Pod pod : pods) {
      String name = Pods.nodeName(pod);
      Node node = nodes.get(name);
      if (!name.isEmpty() && node == null) {
        orphaned.add(pod);
      } else if (node == null && Pods.isTerminating(pod)) {
        unscheduled.add(pod);
      } else if (node != null && Pods.isTerminating(pod) && isOutOfService(node)) {
        outOfService.add(pod);
      } else if (Pods.isFinished(pod)) {
        finished.add(pod);
      }
    }
    finished.sort(
        Comparator.comparing((Pod pod) -> !"Evicted".equals(pod.getStatus().getReason()))
            .thenComparing(pod -> pod.getMetadata().getCreationTimestamp()));
    int tooMany = threshold <= 0 ? 0 : Math.max(0, finished.size() - threshold);
    return new PodGcPlan(
        orphaned, unscheduled, outOfService, List.copyOf(finished.subList(0, tooMany)));
  }

  /** The taint asserts that nothing runs on the node, but a Ready condition overrides it. */
  private static boolean isOutOfService(Node node) {
    return NodeHealth.hasOutOfServiceTaint(node) && !NodeHealth.isReady(node);
  }
}
