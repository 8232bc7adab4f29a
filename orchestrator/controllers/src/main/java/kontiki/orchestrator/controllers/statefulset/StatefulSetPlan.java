package kontiki.orchestrator.controllers.statefulset;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.pod.PodCreationLimit;
import kontiki.orchestrator.objects.IntOrPercent;

/**
 * The next actions for one StatefulSet. Pure. Missing pods come first, then scale-down, then
 * updates. With OrderedReady, the set takes one action at a time and waits while a required pod is
 * unavailable.
 *
 * @param create the ordinals that need a pod
 * @param delete pods that are finished, surplus, or outdated and due for replacement
 * @param pending pods that have not started and may be missing a PVC
 */
record StatefulSetPlan(List<Integer> create, List<Pod> delete, List<Pod> pending) {

  StatefulSetPlan {
    create = List.copyOf(create);
    delete = List.copyOf(delete);
    pending = List.copyOf(pending);
  }

  /**
   * Computes the plan.
   *
   * @param pods the pods that the set owns
   * @param updateRevision the name of the update revision
   */
  static StatefulSetPlan decide(
      StatefulSet set, List<Pod> pods, String updateRevision, Instant now) {
    Planner planner = new Planner(set, pods, updateRevision, now);
    if (!set.isMarkedForDeletion() && planner.ensureReplicas() && planner.scaleDown()) {
      planner.rollingUpdate();
    }
    return new StatefulSetPlan(planner.create, planner.delete, planner.pending);
  }

  private static final class Planner {
    private final StatefulSet set;
    private final String updateRevision;
    private final Instant now;
    private final boolean ordered;
    private final NavigableMap<Integer, Pod> replicasByOrdinal = new TreeMap<>();
    private final NavigableMap<Integer, Pod> condemned = new TreeMap<>();
    private final List<Integer> create = new ArrayList<>();
    private final List<Pod> delete = new ArrayList<>();
    private final List<Pod> pending = new ArrayList<>();

    Planner(StatefulSet set, List<Pod> pods, String updateRevision, Instant now) {
      this.set = set;
      this.updateRevision = updateRevision;
      this.now = now;
      this.ordered = !"Parallel".equals(set.getSpec().getPodManagementPolicy());
      for (Pod pod : pods) {
        StatefulSetPods.ordinal(set, pod)
            .ifPresent(n ->
                (StatefulSetPods.isInOrdinalRange(set, n) ? replicasByOrdinal : condemned)
                    .put(n, pod));
      }
    }

    /** Ensures that each ordinal has a pod. Returns false if an OrderedReady set must wait. */
    boolean ensureReplicas() {
      int start = StatefulSetPods.startOrdinal(set);
      int allowed =
          PodCreationLimit.allowed(set.getSpec(), List.copyOf(replicasByOrdinal.values()));
      for (int i = 0; i < StatefulSetPods.replicas(set); i++) {
        Pod pod = replicasByOrdinal.get(start + i);
        if (pod == null && create.size() == allowed) {
          return !ordered;
        }
        if (pod == null) {
          create.add(start + i);
        } else if (Pods.isFinished(pod) && !Pods.isTerminating(pod)) {
          delete.add(pod);
        } else if (Pods.phase(pod).equals("Pending") && !Pods.isTerminating(pod)) {
          pending.add(pod);
        }
        if (ordered && (pod == null || !isHealthy(pod))) {
          return false;
        }
      }
      return true;
    }

    /**
     * Deletes surplus pods, highest ordinal first. Returns false while an OrderedReady set has any.
     */
    boolean scaleDown() {
      if (!ordered) {
        condemned.values().stream().filter(pod -> !Pods.isTerminating(pod)).forEach(delete::add);
        return true;
      }
      if (condemned.isEmpty()) {
        return true;
      }
      Pod highest = condemned.lastEntry().getValue();
      boolean restHealthy =
          condemned.headMap(condemned.lastKey()).values().stream().allMatch(this::isHealthy);
      if (!Pods.isTerminating(highest) && (isHealthy(highest) || restHealthy)) {
        delete.add(highest);
      }
      return false;
    }

    /** Replaces outdated pods, highest ordinal first. */
    void rollingUpdate() {
      if (!StatefulSetPods.isRollingUpdate(set)) {
        return;
      }
      var strategy = set.getSpec().getUpdateStrategy();
      var rolling = strategy == null ? null : strategy.getRollingUpdate();
      var max = rolling == null ? null : rolling.getMaxUnavailable();
      int replicas = StatefulSetPods.replicas(set);
      replaceUpTo(max == null ? 1 : Math.max(1, IntOrPercent.scaled(max, replicas, false)));
    }

    /** Deletes healthy pods only while fewer than this many are unavailable. */
    private void replaceUpTo(int maxUnavailable) {
      long healthy = replicasByOrdinal.values().stream().filter(this::isHealthy).count();
      long budget = maxUnavailable - (StatefulSetPods.replicas(set) - healthy);
      for (var entry : replicasByOrdinal.descendingMap().entrySet()) {
        Pod pod = entry.getValue();
        if (entry.getKey() >= StatefulSetPods.partitionOrdinal(set)
            && isOutdated(pod)
            && (!isHealthy(pod) || budget-- > 0)) {
          delete.add(pod);
        }
      }
    }

    private boolean isOutdated(Pod pod) {
      return Pods.isActive(pod) && !updateRevision.equals(ControllerRevisions.hashOf(pod));
    }

    private boolean isHealthy(Pod pod) {
      return StatefulSetStatusCalculator.isAvailable(set, pod, now) && !Pods.isTerminating(pod);
    }
  }
}
