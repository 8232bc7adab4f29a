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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.pod.PodCreationLimit;
import kontiki.orchestrator.objects.IntOrPercent;
import org.jspecify.annotations.Nullable;

/**
 * The next actions for one DaemonSet, and its status. Pure.
 *
 * @param create the nodes that need a pod
 * @param delete pods that are surplus, on the wrong node, or outdated and due for replacement
 * @param finished pods that have to be deleted before their nodes get new ones
 */
record DaemonSetPlan(
    List<String> create, List<Pod> delete, List<Pod> finished, DaemonSetStatus status) {
  /** Of several pods on a node, the first is kept and counted. */
  private static final Comparator<Pod> SCHEDULED_AND_OLDEST_FIRST =
      Comparator.comparing((Pod pod) -> Pods.nodeName(pod).isEmpty())
          .thenComparing(pod -> pod.getMetadata().getCreationTimestamp())
          .thenComparing(pod -> pod.getMetadata().getName());

  static DaemonSetPlan decide(
      DaemonSet set, List<Node> nodes, List<Pod> owned, Set<String> currentHashes, Instant now) {
    Map<String, List<Pod>> byNode =
        owned.stream()
            .filter(pod -> !(Pods.isTerminating(pod) && Pods.isFinished(pod)))
            .sorted(SCHEDULED_AND_OLDEST_FIRST)
            .collect(
                Collectors.groupingBy(DaemonPods::nodeOf, LinkedHashMap::new, Collectors.toList()));
    byNode.remove("");
    Planner planner = new Planner(set, currentHashes, now);
    for (Node node : nodes) {
      planner.addNode(
          node, Objects.requireNonNullElse(byNode.remove(node.getMetadata().getName()), List.of()));
    }
    // Pods that were bound to a deleted node are left to the pod garbage collector.
    byNode.values().stream()
        .flatMap(List::stream)
        .filter(pod -> Pods.nodeName(pod).isEmpty() && !Pods.isTerminating(pod))
        .forEach(planner.delete::add);
    planner.planRollingUpdate();
    return new DaemonSetPlan(
        planner.create.stream().limit(PodCreationLimit.burst(set.getSpec())).toList(),
        planner.delete,
        planner.finished,
        planner.status());
  }

  private static final class Planner {
    private final DaemonSet set;
    private final Set<String> currentHashes;
    private final Instant now;
    private final @Nullable RollingUpdateDaemonSet rolling;
    private final boolean isOnDelete;
    private final List<String> create = new ArrayList<>();
    private final List<Pod> delete = new ArrayList<>();
    private final List<Pod> finished = new ArrayList<>();

    /** Outdated pods that are not available, and so are deleted beyond any limit. */
    private final List<Pod> broken = new ArrayList<>();

    /** Nodes whose only pod is outdated and not available, and that get a new pod beside it. */
    private final List<String> brokenNodes = new ArrayList<>();

    /** Available, outdated pods that a rolling update deletes as its limit allows. */
    private final List<Pod> replaceable = new ArrayList<>();

    /** Nodes that have an available old pod and no updated pod. */
    private final List<String> surgeCandidates = new ArrayList<>();

    private int surging;
    private int unavailableNodes;
    private int availableNodes;
    private int desired;
    private int current;
    private int misscheduled;
    private int ready;
    private int available;
    private int updated;

    Planner(DaemonSet set, Set<String> currentHashes, Instant now) {
      this.set = set;
      this.currentHashes = currentHashes;
      this.now = now;
      var strategy = set.getSpec().getUpdateStrategy();
      isOnDelete = strategy != null && "OnDelete".equals(strategy.getType());
      rolling = strategy == null || isOnDelete ? null : strategy.getRollingUpdate();
    }

    void addNode(Node node, List<Pod> pods) {
      String name = node.getMetadata().getName();
      boolean shouldRun = DaemonPods.shouldRun(set, node);
      count(shouldRun, pods);
      if (!shouldRun && (pods.isEmpty() || !DaemonPods.shouldContinueRunning(set, node))) {
        pods.stream().filter(pod -> !Pods.isTerminating(pod)).forEach(delete::add);
        unavailableNodes += pods.isEmpty() ? 0 : 1;
        return;
      }
      pods.stream().filter(Pods::isFinished).forEach(finished::add);
      List<Pod> running = pods.stream().filter(Pods::isActive).toList();
      if (running.isEmpty()) {
        unavailableNodes++;
        // With surge, a new pod need not wait for a terminating one.
        if (shouldRun
            && (pods.isEmpty() || (maxSurge(1) > 0 && pods.stream().noneMatch(Pods::isFinished)))) {
          create.add(name);
        }
      } else if (maxSurge(1) > 0) {
        planSurge(name, shouldRun, running);
      } else {
        delete.addAll(running.subList(1, running.size()));
        planReplacement(running.getFirst());
      }
    }

    private void count(boolean shouldRun, List<Pod> pods) {
      desired += shouldRun ? 1 : 0;
      misscheduled += shouldRun || pods.isEmpty() ? 0 : 1;
      if (shouldRun && !pods.isEmpty()) {
        current++;
        ready += Pods.isReady(pods.getFirst()) ? 1 : 0;
        available += isAvailable(pods.getFirst()) ? 1 : 0;
        updated += isUpdated(pods.getFirst()) ? 1 : 0;
      }
    }

    private int maxSurge(int nodes) {
      return rolling == null || rolling.getMaxSurge() == null
          ? 0
          : IntOrPercent.scaled(rolling.getMaxSurge(), nodes, true);
    }

    private boolean isUpdated(Pod pod) {
      return currentHashes.contains(ControllerRevisions.hashOf(pod));
    }

    private boolean isAvailable(Pod pod) {
      return Pods.isAvailable(pod, orZero(set.getSpec().getMinReadySeconds()), now);
    }

    private void planReplacement(Pod pod) {
      unavailableNodes += isAvailable(pod) ? 0 : 1;
      if (!isOnDelete && !isUpdated(pod)) {
        (isAvailable(pod) ? replaceable : broken).add(pod);
      }
    }

    /** The old pod is deleted once the new one is available, or if the old one is not ready. */
    private void planSurge(String node, boolean shouldRun, List<Pod> running) {
      Optional<Pod> next = running.stream().filter(this::isUpdated).findFirst();
      Optional<Pod> old = running.stream().filter(pod -> !isUpdated(pod)).findFirst();
      for (Pod pod : running) {
        if (next.filter(pod::equals).isEmpty() && old.filter(pod::equals).isEmpty()) {
          delete.add(pod);
        }
      }
      availableNodes += old.or(() -> next).filter(this::isAvailable).isPresent() ? 1 : 0;
      if (old.isEmpty()) {
        return;
      }
      if (next.isPresent()) {
        if (!Pods.isReady(old.get()) || isAvailable(next.get())) {
          delete.add(old.get());
        } else {
          surging++;
        }
      } else if (shouldRun) {
        (isAvailable(old.get()) ? surgeCandidates : brokenNodes).add(node);
      } else {
        (isAvailable(old.get()) ? replaceable : broken).add(old.get());
      }
    }

    /**
     * Deletes old pods within maxUnavailable, or creates new ones beside them within maxSurge. This
     * waits until no pod is missing or surplus, because the counts are wrong until then.
     */
    void planRollingUpdate() {
      if (!create.isEmpty() || !delete.isEmpty()) {
        return;
      }
      create.addAll(brokenNodes);
      delete.addAll(broken);
      int deletions;
      if (maxSurge(1) > 0) {
        create.addAll(
            surgeCandidates.subList(
                0, Math.clamp(maxSurge(desired) - surging, 0, surgeCandidates.size())));
        deletions = availableNodes - desired;
      } else {
        IntOrString limit = rolling == null ? null : rolling.getMaxUnavailable();
        deletions =
            (limit == null ? 1 : IntOrPercent.scaled(limit, desired, true)) - unavailableNodes;
      }
      delete.addAll(replaceable.subList(0, Math.clamp(deletions, 0, replaceable.size())));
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
