package kontiki.orchestrator.controllers.podgc;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.nodelifecycle.NodeHealth;

/**
 * The pods to force-delete. Pure.
 *
 * @param orphaned pods on nodes that no longer exist
 * @param unscheduled terminating pods that were never scheduled, so no kubelet confirms their
 *     deletion
 * @param outOfService terminating pods on nodes with the out-of-service taint
 * @param finished finished pods above the threshold, or above {@link #MAX_REPLACED}
 */
record PodGcPlan(
    List<Pod> orphaned, List<Pod> unscheduled, List<Pod> outOfService, List<Pod> finished) {
  /**
   * How many finished pods of ReplicaSets and ReplicationControllers a namespace keeps. An outage
   * can leave so many evicted pods that the namespace has no memory left for their replacements.
   */
  static final int MAX_REPLACED = 100;

  private static final Set<String> REPLACING_KINDS = Set.of("ReplicaSet", "ReplicationController");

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
    return new PodGcPlan(
        orphaned,
        unscheduled,
        outOfService,
        threshold <= 0 ? List.of() : surplus(finished, threshold));
  }

  private static List<Pod> surplus(List<Pod> finished, int threshold) {
    finished.sort(
        Comparator.comparing((Pod pod) -> !"Evicted".equals(pod.getStatus().getReason()))
            .thenComparing(pod -> pod.getMetadata().getCreationTimestamp()));
    Map<String, Integer> replacedByNamespace = new HashMap<>();
    List<Pod> surplus = new ArrayList<>();
    int kept = 0;
    for (Pod pod : finished.reversed()) {
      String namespace = pod.getMetadata().getNamespace();
      if (kept == threshold
          || (isReplaced(pod)
              && replacedByNamespace.merge(namespace, 1, Integer::sum) > MAX_REPLACED)) {
        surplus.add(pod);
      } else {
        kept++;
      }
    }
    return List.copyOf(surplus.reversed());
  }

  private static boolean isReplaced(Pod pod) {
    return pod.getMetadata().getOwnerReferences().stream()
        .anyMatch(owner ->
            Boolean.TRUE.equals(owner.getController())
                && REPLACING_KINDS.contains(owner.getKind()));
  }

  /** The taint asserts that nothing runs on the node, but a Ready condition overrides it. */
  private static boolean isOutOfService(Node node) {
    return NodeHealth.hasOutOfServiceTaint(node) && !NodeHealth.isReady(node);
  }
}
