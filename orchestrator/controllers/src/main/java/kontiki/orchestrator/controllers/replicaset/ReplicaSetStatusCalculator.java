package kontiki.orchestrator.controllers.replicaset;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetConditionBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.LabelSelectors;

/** Computes a ReplicaSet's status from its pods. Pure. */
final class ReplicaSetStatusCalculator {
  private static final String FAILURE = "ReplicaFailure";

  private ReplicaSetStatusCalculator() {}

  /** Why pods could not be created or deleted. */
  record Failure(String reason, String message) {}

  static ReplicaSetStatus of(
      ReplicaSet set, List<Pod> owned, Optional<Failure> failure, Instant now) {
    List<Pod> active = ReplicaSetPlan.active(owned);
    Map<String, String> labels = templateLabels(set);
    int minReady = minReadySeconds(set);
    int labelled = 0;
    int ready = 0;
    int available = 0;
    for (Pod pod : active) {
      labelled += LabelSelectors.matches(labels, LabelSelectors.labels(pod)) ? 1 : 0;
      ready += Pods.isReady(pod) ? 1 : 0;
      available += Pods.isAvailable(pod, minReady, now) ? 1 : 0;
    }
    return new ReplicaSetStatusBuilder()
        .withReplicas(active.size())
        .withFullyLabeledReplicas(labelled)
        .withReadyReplicas(ready)
        .withAvailableReplicas(available)
        .withTerminatingReplicas(
            (int)
                owned.stream()
                    .filter(pod -> Pods.isTerminating(pod) && !Pods.isFinished(pod))
                    .count())
        .withObservedGeneration(set.getMetadata().getGeneration())
        .withConditions(conditions(set, failure, now))
        .build();
  }

  /** Returns whether the desired status differs from the current one. */
  static boolean differs(ReplicaSet set, ReplicaSetStatus desired) {
    ReplicaSetStatus now = set.getStatus();
    return now == null
        || orZero(now.getReplicas()) != orZero(desired.getReplicas())
        || orZero(now.getFullyLabeledReplicas()) != orZero(desired.getFullyLabeledReplicas())
        || orZero(now.getReadyReplicas()) != orZero(desired.getReadyReplicas())
        || orZero(now.getAvailableReplicas()) != orZero(desired.getAvailableReplicas())
        || !Objects.equals(now.getTerminatingReplicas(), desired.getTerminatingReplicas())
        || !Objects.equals(now.getObservedGeneration(), desired.getObservedGeneration())
        || !Objects.equals(now.getConditions(), desired.getConditions());
  }

  /** Returns the time until the next ready pod becomes available; empty if none is waiting. */
  static Optional<Duration> untilAvailable(ReplicaSet set, List<Pod> owned, Instant now) {
    return Pods.untilAvailable(owned, minReadySeconds(set), now);
  }

  private static int minReadySeconds(ReplicaSet set) {
    return orZero(set.getSpec().getMinReadySeconds());
  }

  private static Map<String, String> templateLabels(ReplicaSet set) {
    var template = set.getSpec().getTemplate();
    return template == null ? Map.of() : LabelSelectors.labels(template.getMetadata());
  }

  private static List<ReplicaSetCondition> conditions(
      ReplicaSet set, Optional<Failure> failure, Instant now) {
    List<ReplicaSetCondition> out = new ArrayList<>();
    ReplicaSetCondition before = null;
    List<ReplicaSetCondition> old =
        set.getStatus() == null || set.getStatus().getConditions() == null
            ? List.of()
            : set.getStatus().getConditions();
    for (ReplicaSetCondition condition : old) {
      if (FAILURE.equals(condition.getType())) {
        before = condition;
      } else {
        out.add(condition);
      }
    }
    if (failure.isPresent()) {
      out.add(
          before != null
              ? before
              : new ReplicaSetConditionBuilder()
                  .withType(FAILURE)
                  .withStatus("True")
                  .withReason(failure.get().reason())
                  .withMessage(failure.get().message())
                  .withLastTransitionTime(Timestamps.format(now))
                  .build());
    }
    return out;
  }
}
