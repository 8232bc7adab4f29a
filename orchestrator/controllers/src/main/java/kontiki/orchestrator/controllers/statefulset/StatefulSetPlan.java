package kontiki.orchestrator.controllers.statefulset;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import kontiki.orchestrator.client.IntOrPercent;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.history.Revisions;
import kontiki.orchestrator.controllers.pod.CreationLimit;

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
   * @param update the name of the update revision
   */
  static StatefulSetPlan decide(StatefulSet set, List<Pod> pods, String update, Instant now) {
    Planner planner = new Planner(set, pods, update, now);
    if (set.getMetadata().getDeletionTimestamp() == null && planner.fill() && planner.shrink()) {
      planner.update();
    }
    return new StatefulSetPlan(planner.create, planner.delete, planner.pending);
  }

  private static final class Planner {
    private final StatefulSet set;
    private final String update;
    private final Instant now;
    private final boolean ordered;
    private final NavigableMap<Integer, Pod> wanted = new TreeMap<>();
    private final NavigableMap<Integer, Pod> surplus = new TreeMap<>();
    private final List<Integer> create = new ArrayList<>();
    private final List<Pod> delete = new ArrayList<>();
    private final List<Pod> pending = new ArrayList<>();

    Planner(StatefulSet set, List<Pod> pods, String update, Instant now) {
      this.set = set;
      this.update = update;
      this.now = now;
      this.ordered = !"Parallel".equals(set.getSpec().getPodManagementPolicy());
      for (Pod pod : pods) {
        StatefulPods.ordinal(set, pod)
            .ifPresent(n -> (StatefulPods.isWanted(set, n) ? wanted : surplus).put(n, pod));
      }
    }

    /**
     * Ensures that each ordinal has a pod. Returns false if an OrderedReady set must wait for one.
     */
    boolean fill() {
      int start = StatefulPods.start(set);
      int allowed = CreationLimit.allowed(set.getSpec(), List.copyOf(wanted.values()));
      for (int i = 0; i < StatefulPods.replicas(set); i++) {
        Pod pod = wanted.get(start + i);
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
        if (ordered && (pod == null || !works(pod))) {
          return false;
        }
      }
      return true;
    }

    /**
     * Deletes surplus pods, highest ordinal first. Returns false while an OrderedReady set has any.
     */
    boolean shrink() {
      if (!ordered) {
        surplus.values().stream().filter(pod -> !Pods.isTerminating(pod)).forEach(delete::add);
        return true;
      }
      if (surplus.isEmpty()) {
        return true;
      }
      Pod top = surplus.lastEntry().getValue();
      boolean restWorks =
          surplus.headMap(surplus.lastKey()).values().stream().allMatch(this::works);
      if (!Pods.isTerminating(top) && (works(top) || restWorks)) {
        delete.add(top);
      }
      return false;
    }

    /**
     * Replaces outdated pods, highest ordinal first. Healthy pods are deleted only within {@code
     * maxUnavailable}.
     */
    void update() {
      if (!StatefulPods.updatesByItself(set)) {
        return;
      }
      long working = wanted.values().stream().filter(this::works).count();
      long spare = mostUnavailable() - (StatefulPods.replicas(set) - working);
      for (var entry : wanted.descendingMap().entrySet()) {
        Pod pod = entry.getValue();
        boolean old = !update.equals(LabelSelectors.labels(pod).get(Revisions.HASH));
        if (entry.getKey() < StatefulPods.firstUpdated(set) || !old || !Pods.isActive(pod)) {
          continue;
        }
        if (!works(pod)) {
          delete.add(pod);
        } else if (spare > 0) {
          delete.add(pod);
          spare--;
        }
      }
    }

    private int mostUnavailable() {
      var strategy = set.getSpec().getUpdateStrategy();
      var rolling = strategy == null ? null : strategy.getRollingUpdate();
      int replicas = StatefulPods.replicas(set);
      return rolling == null || rolling.getMaxUnavailable() == null
          ? 1
          : Math.max(1, IntOrPercent.of(rolling.getMaxUnavailable(), replicas, false));
    }

    private boolean works(Pod pod) {
      return StatefulSetStatuses.isAvailable(set, pod, now) && !Pods.isTerminating(pod);
    }
  }
}
