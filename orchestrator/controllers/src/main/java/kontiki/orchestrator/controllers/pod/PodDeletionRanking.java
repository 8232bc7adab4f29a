package kontiki.orchestrator.controllers.pod;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;
import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;

/**
 * Orders surplus pods for deletion, least valuable first. The order matches Kubernetes'
 * ActivePodsWithRanks.
 */
public final class PodDeletionRanking {
  private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";

  private static final Comparator<RankedPod> ORDER =
      Comparator.comparing(RankedPod::scheduled)
          .thenComparing(RankedPod::phase)
          .thenComparing(RankedPod::ready)
          .thenComparing(RankedPod::cost)
          .thenComparing(RankedPod::podsOnSameNode, Comparator.reverseOrder())
          .thenComparing(RankedPod::readySince, Comparator.reverseOrder())
          .thenComparing(RankedPod::restarts, Comparator.reverseOrder())
          .thenComparing(RankedPod::created, Comparator.reverseOrder())
          .thenComparing(one -> one.pod().getMetadata().getName());

  private PodDeletionRanking() {}

  /**
   * Selects the pods to delete.
   *
   * @param candidates the controller's active pods
   * @param related the active pods used to detect doubling up on a node; may include the candidates
   */
  public static List<Pod> selectForDeletion(List<Pod> candidates, List<Pod> related, int count) {
    if (count <= 0) {
      return List.of();
    }
    Map<String, Integer> perNode = new HashMap<>();
    for (Pod pod : related) {
      if (Pods.isActive(pod)) {
        perNode.merge(Pods.nodeName(pod), 1, Integer::sum);
      }
    }
    return candidates.stream()
        .map(pod -> RankedPod.of(pod, perNode))
        .sorted(ORDER)
        .limit(count)
        .map(RankedPod::pod)
        .toList();
  }

  /** A pod's sort keys, computed once instead of for every comparison. */
  private record RankedPod(
      Pod pod,
      boolean scheduled,
      int phase,
      boolean ready,
      int cost,
      int podsOnSameNode,
      Instant readySince,
      int restarts,
      Instant created) {
    static RankedPod of(Pod pod, Map<String, Integer> perNode) {
      String node = Pods.nodeName(pod);
      return new RankedPod(
          pod,
          !node.isEmpty(),
          phaseRank(pod),
          Pods.isReady(pod),
          deletionCost(pod),
          perNode.getOrDefault(node, 0),
          Pods.readySince(pod).orElse(Instant.MAX),
          PodDeletionRanking.restarts(pod),
          Timestamps.parse(pod.getMetadata().getCreationTimestamp()).orElse(Instant.MAX));
    }
  }

  private static int phaseRank(Pod pod) {
    return switch (Pods.phase(pod)) {
      case "Pending" -> 0;
      case "Unknown" -> 1;
      default -> 2;
    };
  }

  private static int deletionCost(Pod pod) {
    String cost = annotations(pod).get(DELETION_COST);
    return cost != null && cost.matches("-?[0-9]{1,9}") ? Integer.parseInt(cost) : 0;
  }

  private static int restarts(Pod pod) {
    if (pod.getStatus() == null || pod.getStatus().getContainerStatuses() == null) {
      return 0;
    }
    int max = 0;
    for (ContainerStatus status : pod.getStatus().getContainerStatuses()) {
      max = Math.max(max, orZero(status.getRestartCount()));
    }
    return max;
  }
}
