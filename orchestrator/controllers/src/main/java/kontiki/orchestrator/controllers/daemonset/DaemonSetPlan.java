package kontiki.orchestrator.controllers.daemonset;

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
import kontiki.orchestrator.client.IntOrPercent;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.history.Revisions;
import kontiki.orchestrator.controllers.pod.CreationLimit;
import org.jspecify.annotations.Nullable;

/**
 * The next actions for one DaemonSet, and its status. Pure.
 *
 * @param create the nodes that need a pod
 * @param delete pods that are surplus, finished, on the wrong node, or outdated and due for
 *     replacement
 * @param isRipening whether a pod is still waiting for {@code minReadySeconds} to pass
 */
record DaemonSetPlan(
    List<String> create, List<Pod> delete, DaemonSetStatus status, boolean isRipening) {
  static DaemonSetPlan decide(
      DaemonSet set, List<Node> nodes, List<Pod> owned, String hash, Instant now) {
    Map<String, List<Pod>> byNode = new LinkedHashMap<>();
    for (Pod pod : owned) {
      byNode.computeIfAbsent(DaemonPods.nodeOf(pod), n -> new ArrayList<>()).add(pod);
    }
    Counter counter = new Counter(set, hash, now);
    for (Node node : nodes) {
      counter.node(node, byNode.getOrDefault(node.getMetadata().getName(), List.of()));
    }
    counter.replace();
    return new DaemonSetPlan(
        counter.create.stream().limit(CreationLimit.burst(set.getSpec())).toList(),
        counter.delete,
        counter.status(),
        counter.ready > counter.available || counter.surging > 0);
  }

  private static final class Counter {
    private final DaemonSet set;
    private final String hash;
    private final Instant now;
    private final int minReady;
    private final List<String> create = new ArrayList<>();
    private final List<Pod> delete = new ArrayList<>();
    private final List<Pod> oldWorking = new ArrayList<>();
    private final List<Pod> oldBroken = new ArrayList<>();

    /** Nodes that have a ready old pod and no updated pod. */
    private final List<String> behind = new ArrayList<>();

    private int surging;
    private int desired;
    private int current;
    private int misplaced;
    private int ready;
    private int available;
    private int updated;
    private int missing;

    Counter(DaemonSet set, String hash, Instant now) {
      this.set = set;
      this.hash = hash;
      this.now = now;
      Integer seconds = set.getSpec().getMinReadySeconds();
      this.minReady = seconds == null ? 0 : seconds;
    }

    void node(Node node, List<Pod> pods) {
      boolean wanted = DaemonPods.shouldRun(set, node);
      boolean stays = DaemonPods.mayStay(set, node);
      List<Pod> active = pods.stream().filter(pod -> !Pods.isTerminating(pod)).toList();
      if (wanted) {
        desired++;
        current += pods.isEmpty() ? 0 : 1;
      } else {
        misplaced += pods.isEmpty() ? 0 : 1;
      }
      if (!wanted && !stays) {
        delete.addAll(active);
        return;
      }
      if (wanted && pods.isEmpty()) {
        create.add(node.getMetadata().getName());
        missing++;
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
      if (wanted && surges()) {
        relieve(node.getMetadata().getName(), running);
      } else if (running.size() > 1) {
        delete.addAll(running.subList(1, running.size()));
      }
      if (wanted) {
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
    private boolean surges() {
      RollingUpdateDaemonSet rolling = rolling();
      return rolling != null
          && rolling.getMaxSurge() != null
          && IntOrPercent.of(rolling.getMaxSurge(), 1, true) > 0;
    }

    private boolean isUpdated(Pod pod) {
      return hash.equals(LabelSelectors.labels(pod).get(Revisions.HASH));
    }

    /**
     * Plans a surge update on one node. The old pod is deleted once the new one is available, or if
     * the old one is not ready.
     */
    private void relieve(String node, List<Pod> running) {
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
      boolean works = Pods.isReady(old.get());
      if (next.isEmpty() && works) {
        behind.add(node);
      } else if (next.isEmpty()) {
        create.add(node);
      } else if (!works || Pods.isAvailable(next.get(), minReady, now)) {
        delete.add(old.get());
      } else {
        surging++;
      }
    }

    private void count(List<Pod> running) {
      if (running.isEmpty()) {
        missing++;
        return;
      }
      Pod pod = running.get(0);
      boolean works = Pods.isAvailable(pod, minReady, now);
      ready += Pods.isReady(pod) ? 1 : 0;
      available += works ? 1 : 0;
      missing += works ? 0 : 1;
      if (isUpdated(pod)) {
        updated++;
      } else if (works) {
        oldWorking.add(pod);
      } else {
        oldBroken.add(pod);
      }
    }

    /**
     * Deletes old pods within {@code maxUnavailable}, or creates new pods next to them within
     * {@code maxSurge}.
     */
    void replace() {
      var strategy = set.getSpec().getUpdateStrategy();
      if (strategy != null && "OnDelete".equals(strategy.getType())) {
        return;
      }
      RollingUpdateDaemonSet rolling = rolling();
      if (rolling != null && surges()) {
        int more = IntOrPercent.of(rolling.getMaxSurge(), desired, true) - surging;
        create.addAll(behind.subList(0, Math.clamp(more, 0, behind.size())));
        return;
      }
      delete.addAll(oldBroken);
      IntOrString most = rolling == null ? null : rolling.getMaxUnavailable();
      int allowed =
          Math.max(0, (most == null ? 1 : IntOrPercent.of(most, desired, true)) - missing);
      delete.addAll(oldWorking.subList(0, Math.min(allowed, oldWorking.size())));
    }

    DaemonSetStatus status() {
      // This controller owns no conditions, so preserve the existing ones.
      return new DaemonSetStatusBuilder()
          .withConditions(set.getStatus() == null ? List.of() : set.getStatus().getConditions())
          .withObservedGeneration(set.getMetadata().getGeneration())
          .withDesiredNumberScheduled(desired)
          .withCurrentNumberScheduled(current)
          .withNumberMisscheduled(misplaced)
          .withNumberReady(ready)
          .withUpdatedNumberScheduled(updated)
          .withNumberAvailable(available)
          .withNumberUnavailable(desired - available)
          .build();
    }
  }
}
