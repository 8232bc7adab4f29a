package kontiki.orchestrator.controllers.replicaset;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.List;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.pod.CreationLimit;
import kontiki.orchestrator.controllers.pod.PodClaim;
import kontiki.orchestrator.controllers.pod.PodRanking;

/**
 * The next actions for one ReplicaSet. Pure: the same input gives the same plan.
 *
 * @param claim the pods that it owns, adopts and releases
 * @param create how many pods to create
 * @param delete the pods to delete
 */
record ReplicaSetPlan(PodClaim claim, int create, List<Pod> delete) {
  static final int BURST = 500;

  /**
   * Computes the plan.
   *
   * @param pods the pods in the ReplicaSet's namespace
   * @param related the pods of ReplicaSets with the same owner; pods that share a node with them
   *     are deleted first
   * @param settled whether the pod cache reflects all earlier writes
   */
  static ReplicaSetPlan decide(ReplicaSet set, List<Pod> pods, List<Pod> related, boolean settled) {
    PodClaim claim = PodClaim.of(set, set.getSpec().getSelector(), pods);
    if (!settled || set.getMetadata().getDeletionTimestamp() != null) {
      return new ReplicaSetPlan(claim, 0, List.of());
    }
    List<Pod> active = active(claim.owned());
    int wanted = replicas(set);
    int have = active.size() + claim.adopt().size();
    if (have < wanted) {
      return new ReplicaSetPlan(
          claim, Math.min(wanted - have, CreationLimit.allowed(set.getSpec(), active)), List.of());
    }
    int tooMany = Math.min(have - wanted, BURST);
    return new ReplicaSetPlan(claim, 0, PodRanking.choose(active, related, tooMany));
  }

  static List<Pod> active(List<Pod> pods) {
    return pods.stream().filter(Pods::isActive).toList();
  }

  static int replicas(ReplicaSet set) {
    Integer replicas = set.getSpec().getReplicas();
    return replicas == null ? 1 : replicas;
  }
}
