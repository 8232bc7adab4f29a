package kontiki.orchestrator.controllers.deployment;

import static kontiki.orchestrator.controllers.OptionalFields.orDefault;
import static kontiki.orchestrator.controllers.OptionalFields.orZero;
import static kontiki.orchestrator.controllers.deployment.DeploymentConditions.AVAILABLE;
import static kontiki.orchestrator.controllers.deployment.DeploymentConditions.FAILURE;
import static kontiki.orchestrator.controllers.deployment.DeploymentConditions.PROGRESSING;
import static kontiki.orchestrator.controllers.deployment.DeploymentConditions.TIMED_OUT;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatusBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;

/** Computes a Deployment's status from its ReplicaSets. Pure. */
final class DeploymentStatusCalculator {
  private static final String COMPLETE = "NewReplicaSetAvailable";

  private DeploymentStatusCalculator() {}

  /** The ReplicaSets must have their new sizes, or a rollout that has just begun looks finished. */
  static DeploymentStatus of(
      Deployment deployment,
      Optional<ReplicaSet> newest,
      List<ReplicaSet> old,
      boolean isRollingOut,
      Instant now) {
    List<ReplicaSet> sets = Stream.concat(newest.stream(), old.stream()).toList();
    int available = sum(sets, ReplicaSetStatus::getAvailableReplicas);
    DeploymentStatus status =
        new DeploymentStatusBuilder()
            .withObservedGeneration(deployment.getMetadata().getGeneration())
            .withReplicas(sum(sets, ReplicaSetStatus::getReplicas))
            .withUpdatedReplicas(sum(newest.stream().toList(), ReplicaSetStatus::getReplicas))
            .withReadyReplicas(sum(sets, ReplicaSetStatus::getReadyReplicas))
            .withAvailableReplicas(available)
            .withUnavailableReplicas(unavailable(deployment, sets))
            .withTerminatingReplicas(terminating(sets))
            .withCollisionCount(status(deployment).getCollisionCount())
            .build();
    DeploymentConditions conditions = new DeploymentConditions(deployment, now);
    RolloutCalculator rollout = RolloutCalculator.of(deployment);
    if (available >= rollout.desired() - rollout.unavailable()) {
      conditions.set(
          AVAILABLE, "True", "MinimumReplicasAvailable", "Deployment has minimum availability.");
    } else {
      conditions.set(
          AVAILABLE,
          "False",
          "MinimumReplicasUnavailable",
          "Deployment does not have minimum availability.");
    }
    if (isRollingOut) {
      setProgress(conditions, deployment, status, newest, now);
      setFailure(conditions, sets);
    }
    status.setConditions(conditions.list());
    return status;
  }

  static DeploymentStatus status(Deployment deployment) {
    return Objects.requireNonNullElseGet(deployment.getStatus(), DeploymentStatus::new);
  }

  private static ReplicaSetStatus status(ReplicaSet set) {
    return Objects.requireNonNullElseGet(set.getStatus(), ReplicaSetStatus::new);
  }

  private static int sum(
      List<ReplicaSet> sets, Function<ReplicaSetStatus, @Nullable Integer> count) {
    return RolloutCalculator.clamp(
        sets.stream().mapToLong(set -> orZero(count.apply(status(set)))).sum());
  }

  /**
   * Pods that are about to be deleted do not count as available here. Otherwise a client that waits
   * for no unavailable pods would take the start of a rollout for its end.
   */
  private static int unavailable(Deployment deployment, List<ReplicaSet> sets) {
    long available = sum(sets, ReplicaSetStatus::getAvailableReplicas);
    long leaving =
        sets.stream()
            .filter(_ -> !deployment.isMarkedForDeletion())
            .filter(set ->
                status(set).getConditions().stream()
                    .noneMatch(one -> FAILURE.equals(one.getType())))
            .mapToLong(set ->
                Math.max(0, RolloutCalculator.available(set) - RolloutCalculator.replicas(set)))
            .sum();
    int wanted =
        Math.max(
            RolloutCalculator.total(sets),
            leaving > 0 ? RolloutCalculator.of(deployment).desired() : 0);
    return RolloutCalculator.clamp(wanted - (available - leaving));
  }

  /** Returns null while a ReplicaSet has the status from a controller that did not count them. */
  private static @Nullable Integer terminating(List<ReplicaSet> sets) {
    return sets.stream()
            .map(DeploymentStatusCalculator::status)
            .anyMatch(
                one -> one.getTerminatingReplicas() == null && one.getObservedGeneration() != null)
        ? null
        : sum(sets, ReplicaSetStatus::getTerminatingReplicas);
  }

  /** Returns whether the Deployment's current status shows a complete rollout. */
  static boolean isComplete(Deployment deployment) {
    return isComplete(deployment, status(deployment));
  }

  private static boolean isComplete(Deployment deployment, DeploymentStatus status) {
    int desired = orDefault(deployment.getSpec().getReplicas(), 1);
    return orZero(status.getUpdatedReplicas()) == desired
        && orZero(status.getReplicas()) == desired
        && orZero(status.getAvailableReplicas()) == desired
        && Objects.equals(status.getObservedGeneration(), deployment.getMetadata().getGeneration());
  }

  private static void setProgress(
      DeploymentConditions conditions,
      Deployment deployment,
      DeploymentStatus status,
      Optional<ReplicaSet> newest,
      Instant now) {
    if (!conditions.hasDeadline()) {
      conditions.remove(PROGRESSING);
      return;
    }
    if (conditions.progress().equals(COMPLETE) && oldReplicas(status) == 0) {
      return;
    }
    String subject =
        newest
            .map(set -> "ReplicaSet \"" + set.getMetadata().getName() + "\"")
            .orElse("Deployment \"" + deployment.getMetadata().getName() + "\"");
    if (isComplete(deployment, status)) {
      conditions.setProgress("True", COMPLETE, subject + " has successfully progressed.");
    } else if (hasProgressed(status(deployment), status)) {
      conditions.refresh(PROGRESSING, "True", "ReplicaSetUpdated", subject + " is progressing.");
    } else if (deadline(deployment, conditions).filter(now::isAfter).isPresent()) {
      conditions.setProgress("False", TIMED_OUT, subject + " has timed out progressing.");
    }
  }

  private static int oldReplicas(DeploymentStatus status) {
    return orZero(status.getReplicas()) - orZero(status.getUpdatedReplicas());
  }

  private static boolean hasProgressed(DeploymentStatus before, DeploymentStatus after) {
    return orZero(after.getUpdatedReplicas()) > orZero(before.getUpdatedReplicas())
        || oldReplicas(after) < oldReplicas(before)
        || orZero(after.getReadyReplicas()) > orZero(before.getReadyReplicas())
        || orZero(after.getAvailableReplicas()) > orZero(before.getAvailableReplicas());
  }

  private static Optional<Instant> deadline(
      Deployment deployment, DeploymentConditions conditions) {
    return conditions
        .find(PROGRESSING)
        .filter(one -> conditions.hasDeadline() && !COMPLETE.equals(one.getReason()))
        .flatMap(one -> Timestamps.parse(one.getLastUpdateTime()))
        .map(time -> time.plusSeconds(deployment.getSpec().getProgressDeadlineSeconds()));
  }

  /** Returns the time until the progress deadline; empty if the rollout cannot time out. */
  static Optional<Duration> untilTimeout(Deployment deployment, Instant now) {
    return deadline(deployment, new DeploymentConditions(deployment, now))
        .map(time -> Duration.between(now, time).plusSeconds(1))
        .filter(Duration::isPositive);
  }

  private static void setFailure(DeploymentConditions conditions, List<ReplicaSet> sets) {
    sets.stream()
        .flatMap(set -> status(set).getConditions().stream())
        .filter(one -> FAILURE.equals(one.getType()))
        .findFirst()
        .ifPresentOrElse(
            one -> conditions.set(FAILURE, one.getStatus(), one.getReason(), one.getMessage()),
            () -> conditions.remove(FAILURE));
  }
}
