package kontiki.orchestrator.controllers.daemonset;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatusBuilder;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateDaemonSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.IntOrPercent;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.pod.PodCreationLimit;
import org.jspecify.annotations.Nullable;

/**
 * The next actions for one DaemonSet, and its status. Pure.
 *
 * @param create the nodes that need a pod
 * @param delete pods that are surplus, finished, on the wrong node, or outdated and due for
 *     replacement
 * @param awaitsMinReady whether a pod is still waiting for {@code minReadySeconds} to pass
 */
record DaemonSetPlan(
    List<String> create, List<Pod> delete, DaemonSetStatus status, boolean awaitsMinReady) {
  static DaemonSetPlan decide(
      DaemonSet set, List<Node> nodes, List<Pod> owned, Set<String> currentHashes, Instant now) {
    Map<String, List<Pod>> byNode = new LinkedHashMap<>();
    for (Pod pod : owned) {
      byNode.computeIfAbsent(DaemonPods.nodeOf(pod), n -> new ArrayList<>()).add(pod);
    }
    Planner planner = new Planner(set, currentHashes, now);
    for (Node node : nodes) {
      planner.addNode(node, byNode.getOrDefault(node.getMetadata().getName(), List.of()));
    }
    planner.planRollingUpdate();
    return new DaemonSetPlan(
        planner.create.stream().limit(PodCreationLimit.burst(set.getSpec())).toList(),
        planner.delete,
        planner.status(),
        planner.ready > planner.available || planner.surging > 0);
  }

  private static final class Planner {
    private final DaemonSet set;
    private final Set<String> currentHashes;
    private final Instant now;
    private final int minReady;
    private final List<String> create = new ArrayList<>();
    private final List<Pod> delete = new ArrayList<>();
    private final List<Pod> oldAvailable = new ArrayList<>();
    private final List<Pod> oldUnavailable = new ArrayList<>();

    /** Nodes that have a ready old pod and no updated pod. */
    private final List<String> surgeCandidates = new ArrayList<>();

    private int surging;
    private int desired;
    private int current;
    private int misscheduled;
    private int ready;
    private int available;
    private int updated;
    private int unavailable;

    Planner(DaemonSet set, Set<String> currentHashes, Instant now) {
      this.set = set;
      this.currentHashes = currentHashes;
      this.now = now;
      this.minReady = orZero(set.getSpec().getMinReadySeconds());
    }

    void addNode(Node node, List<Pod> pods) {
      boolean shouldRun = DaemonPods.shouldRun(set, node);
      boolean shouldContinueRunning = DaemonPods.shouldContinueRunning(set, node);
      List<Pod> active = pods.stream().filter(pod -> !Pods.isTerminating(pod)).toList();
      if (shouldRun) {
        desired++;
        current += pods.isEmpty() ? 0 : 1;
      } else {
        misscheduled += pods.isEmpty() ? 0 : 1;
      }
      if (!shouldRun && !shouldContinueRunning) {
        delete.addAll(active);
        return;
      }
      if (shouldRun && pods.isEmpty()) {
        create.add(node.getMetadata().getName());
        unavailable++;
        return;
      }
      List<Pod> running = new ArrayList<>();
      for (Pod pod : active) {
        // Delete a finished pod. The next sync then finds the node without one and replaces it.
        if (Pods.isFinished(pod)) {
          delete.add(pod);
        } else {
          running.add(pod);
        }
      }
      running.sort(Comparator.comparing(pod -> pod.getMetadata().getCreationTimestamp()));
      if (shouldRun && allowsSurge()) {
        planSurge(node.getMetadata().getName(), running);
      } else if (running.size() > 1) {
        delete.addAll(running.subList(1, running.size()));
      }
      if (shouldRun) {
        count(running);
      }
    }

    private @Nullable RollingUpdateDaemonSet rolling() {
      var strategy = set.getSpec().getUpdateStrategy();
      return strategy == null || "OnDelete".equals(strategy.getType())
          ? null
          : strategy.getRollingUpdate();
    }

    /** Returns whether an update creates the new pod before deleting the old one. */
    private boolean allowsSurge() {
      RollingUpdateDaemonSet rolling = rolling();
      return rolling != null
          && rolling.getMaxSurge() != null
          && IntOrPercent.scaled(rolling.getMaxSurge(), 1, true) > 0;
    }

    private boolean isUpdated(Pod pod) {
      return currentHashes.contains(ControllerRevisions.hashOf(pod));
    }

    /**
     * Plans a surge update on one node. The old pod is deleted once the new one is available, or if
     * the old one is not ready.
     */
    private void planSurge(String node, List<Pod> running) {
      Optional<Pod> next = running.stream().filter(this::isUpdated).findFirst();
      Optional<Pod> old = running.stream().filter(pod -> !isUpdated(pod)).findFirst();
      for (Pod pod : running) {
        if (next.filter(pod::equals).isEmpty() && old.filter(pod::equals).isEmpty()) {
          delete.add(pod);
        }
      }
      if (old.isEmpty()) {
        return;
      }
      boolean healthy = Pods.isReady(old.get());
      if (next.isEmpty() && healthy) {
        surgeCandidates.add(node);
      } else if (next.isEmpty()) {
        create.add(node);
      } else if (!healthy || Pods.isAvailable(next.get(), minReady, now)) {
        delete.add(old.get());
      } else {
        surging++;
      }
    }

    private void count(List<Pod> running) {
      if (running.isEmpty()) {
        unavailable++;
        return;
      }
      Pod pod = running.get(0);
      boolean healthy = Pods.isAvailable(pod, minReady, now);
      ready += Pods.isReady(pod) ? 1 : 0;
      available += healthy ? 1 : 0;
      unavailable += healthy ? 0 : 1;
      if (isUpdated(pod)) {
        updated++;
      } else if (healthy) {
        oldAvailable.add(pod);
      } else {
        oldUnavailable.add(pod);
      }
    }

    /** Deletes old pods within maxUnavailable, or creates new ones beside them within maxSurge. */
    void planRollingUpdate() {
      var strategy = set.getSpec().getUpdateStrategy();
      if (strategy != null && "OnDelete".equals(strategy.getType())) {
        return;
      }
      RollingUpdateDaemonSet rolling = rolling();
      if (rolling != null && allowsSurge()) {
        int surgeBudget = IntOrPercent.scaled(rolling.getMaxSurge(), desired, true) - surging;
        create.addAll(
            surgeCandidates.subList(0, Math.clamp(surgeBudget, 0, surgeCandidates.size())));
        return;
      }
      delete.addAll(oldUnavailable);
      IntOrString maxUnavailable = rolling == null ? null : rolling.getMaxUnavailable();
      int allowed =
          Math.max(
              0,
              (maxUnavailable == null ? 1 : IntOrPercent.scaled(maxUnavailable, desired, true))
                  - unavailable);
      delete.addAll(oldAvailable.subList(0, Math.min(allowed, oldAvailable.size())));
    }

    DaemonSetStatus status() {
      // This controller owns no conditions, so preserve the existing ones.
      return new DaemonSetStatusBuilder()
          .withConditions(set.getStatus() == null ? List.of() : set.getStatus().getConditions())
          .withObservedGeneration(set.getMetadata().getGeneration())
          .withDesiredNumberScheduled(desired)
          .withCurrentNumberScheduled(current)
          .withNumberMisscheduled(misscheduled)
          .withNumberReady(ready)
          .withUpdatedNumberScheduled(updated)
          .withNumberAvailable(available)
          .withNumberUnavailable(desired - available)
          .build();
    }
  }
}
