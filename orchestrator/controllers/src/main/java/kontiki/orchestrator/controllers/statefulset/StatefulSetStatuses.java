package kontiki.orchestrator.controllers.statefulset;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.controllers.history.Revisions;
import org.jspecify.annotations.Nullable;

/** Computes a StatefulSet's status from its pods. Pure. */
final class StatefulSetStatuses {
  private StatefulSetStatuses() {}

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
          Pods.isTerminating(pod) ? "" : LabelSelectors.labels(pod).get(Revisions.HASH);
      old += current.equals(revision) ? 1 : 0;
      updated += update.equals(revision) ? 1 : 0;
    }
    int wanted = StatefulPods.replicas(set);
    boolean done =
        StatefulPods.updatesByItself(set)
            && pods.size() == wanted
            && updated == wanted
            && ready == wanted;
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
        .withCollisionCount(number(before.getCollisionCount()))
        .build();
  }

  /** Returns whether the desired status differs from the current one. */
  static boolean differs(@Nullable StatefulSetStatus now, StatefulSetStatus wanted) {
    return now == null
        || !Objects.equals(now.getObservedGeneration(), wanted.getObservedGeneration())
        || number(now.getReplicas()) != wanted.getReplicas()
        || number(now.getReadyReplicas()) != wanted.getReadyReplicas()
        || number(now.getAvailableReplicas()) != wanted.getAvailableReplicas()
        || number(now.getCurrentReplicas()) != wanted.getCurrentReplicas()
        || number(now.getUpdatedReplicas()) != wanted.getUpdatedReplicas()
        || !Objects.equals(now.getCurrentRevision(), wanted.getCurrentRevision())
        || !Objects.equals(now.getUpdateRevision(), wanted.getUpdateRevision());
  }

  static boolean isAvailable(StatefulSet set, Pod pod, Instant now) {
    return isReady(pod) && Pods.isAvailable(pod, number(set.getSpec().getMinReadySeconds()), now);
  }

  private static boolean isReady(Pod pod) {
    return Pods.phase(pod).equals("Running") && Pods.isReady(pod);
  }

  private static int number(@Nullable Integer value) {
    return value == null ? 0 : value;
  }
}
