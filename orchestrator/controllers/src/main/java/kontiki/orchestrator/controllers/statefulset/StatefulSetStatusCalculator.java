package kontiki.orchestrator.controllers.statefulset;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/** Computes a StatefulSet's status from its pods. Pure. */
final class StatefulSetStatusCalculator {
  private StatefulSetStatusCalculator() {}

  /**
   * Computes the status. The update revision becomes the current revision once all pods are updated
   * and ready.
   *
   * @param current the name of the current revision
   * @param update the name of the update revision
   */
  static StatefulSetStatus of(
      StatefulSet set, List<Pod> pods, String current, String update, Instant now) {
    int ready = 0;
    int available = 0;
    int old = 0;
    int updated = 0;
    for (Pod pod : pods) {
      ready += isReady(pod) ? 1 : 0;
      available += isAvailable(set, pod, now) ? 1 : 0;
      String revision =
          Pods.isTerminating(pod) ? "" : LabelSelectors.labels(pod).get(ControllerRevisions.HASH);
      old += current.equals(revision) ? 1 : 0;
      updated += update.equals(revision) ? 1 : 0;
    }
    int desired = StatefulSetPods.replicas(set);
    boolean done = pods.size() == desired && updated == desired && ready == desired;
    StatefulSetStatus before = set.getStatus() == null ? new StatefulSetStatus() : set.getStatus();
    return new StatefulSetStatusBuilder(before)
        .withObservedGeneration(set.getMetadata().getGeneration())
        .withReplicas(pods.size())
        .withReadyReplicas(ready)
        .withAvailableReplicas(available)
        .withCurrentReplicas(done ? updated : old)
        .withUpdatedReplicas(updated)
        .withCurrentRevision(done ? update : current)
        .withUpdateRevision(update)
        .withCollisionCount(orZero(before.getCollisionCount()))
        .build();
  }

  /** Returns whether the desired status differs from the current one. */
  static boolean differs(@Nullable StatefulSetStatus now, StatefulSetStatus desired) {
    return now == null
        || !Objects.equals(now.getObservedGeneration(), desired.getObservedGeneration())
        || orZero(now.getReplicas()) != desired.getReplicas()
        || orZero(now.getReadyReplicas()) != desired.getReadyReplicas()
        || orZero(now.getAvailableReplicas()) != desired.getAvailableReplicas()
        || orZero(now.getCurrentReplicas()) != desired.getCurrentReplicas()
        || orZero(now.getUpdatedReplicas()) != desired.getUpdatedReplicas()
        || !Objects.equals(now.getCurrentRevision(), desired.getCurrentRevision())
        || !Objects.equals(now.getUpdateRevision(), desired.getUpdateRevision());
  }

  static boolean isAvailable(StatefulSet set, Pod pod, Instant now) {
    return isReady(pod) && Pods.isAvailable(pod, orZero(set.getSpec().getMinReadySeconds()), now);
  }

  private static boolean isReady(Pod pod) {
    return Pods.phase(pod).equals("Running") && Pods.isReady(pod);
  }
}
