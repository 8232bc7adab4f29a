package kontiki.orchestrator.controllers.replicaset;

import static kontiki.orchestrator.controllers.OptionalFields.orDefault;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.pod.PodCreationLimit;
import kontiki.orchestrator.controllers.pod.PodDeletionRanking;
import kontiki.orchestrator.controllers.pod.PodOwnership;

/**
 * The next actions for one ReplicaSet. Pure.
 *
 * @param claim the pods that it owns, adopts and releases
 * @param create how many pods to create
 */
record ReplicaSetPlan(PodOwnership claim, int create, List<Pod> delete) {
  static final int MAX_DELETIONS_PER_SYNC = 500;

  /**
   * Computes the plan.
   *
   * @param pods the pods in the ReplicaSet's namespace
   * @param related the pods of ReplicaSets with the same owner; pods that share a node with them
   *     are deleted first
   * @param expectationsSatisfied whether the pod cache reflects all earlier writes
   */
  static ReplicaSetPlan decide(
      ReplicaSet set,
      List<Pod> pods,
      List<Pod> related,
      boolean expectationsSatisfied,
      Instant now) {
    PodOwnership claim = PodOwnership.of(set, set.getSpec().getSelector(), pods, Pods::isActive);
    if (!expectationsSatisfied || set.isMarkedForDeletion()) {
      return new ReplicaSetPlan(claim, 0, List.of());
    }
    List<Pod> active = active(claim.claimed());
    int desired = orDefault(set.getSpec().getReplicas(), 1);
    int current = active.size();
    if (current < desired) {
      return new ReplicaSetPlan(
          claim,
          Math.min(desired - current, PodCreationLimit.allowed(set.getSpec(), active)),
          List.of());
    }
    int tooMany = Math.min(current - desired, MAX_DELETIONS_PER_SYNC);
    return new ReplicaSetPlan(
        claim, 0, PodDeletionRanking.selectReplicas(active, related, tooMany, now));
  }

  static List<Pod> active(List<Pod> pods) {
    return pods.stream().filter(Pods::isActive).toList();
  }
}
