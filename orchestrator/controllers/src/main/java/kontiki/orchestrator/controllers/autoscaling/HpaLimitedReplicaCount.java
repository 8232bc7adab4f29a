package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import java.time.Duration;
import java.time.Instant;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying stabilization windows, rate limits and replica bounds to a recommendation.
 * Pure.
 *
 * @param stabilized the recommendation after stabilization
 * @param replicas the replica count after all limits
 * @param ableToScale the reason and message of the AbleToScale condition
 * @param limit the reason and message of the ScalingLimited condition
 * @param history the history including this recommendation
 */
record HpaLimitedReplicaCount(
    int stabilized, int replicas, Cause ableToScale, Cause limit, ScalingHistory history) {
  /** Without {@code spec.behavior}, one step at most doubles the replicas, or scales to four. */
  private static final int SCALE_UP_LIMIT_MINIMUM = 4;

  private static final Cause READY =
      new Cause("ReadyForNewScale", "recommended size matches current size");
  private static final Cause SCALE_UP_STABILIZED =
      new Cause(
          "ScaleUpStabilized",
          "recent recommendations were lower than current one, applying the lowest recent"
              + " recommendation");
  private static final Cause SCALE_DOWN_STABILIZED =
      new Cause(
          "ScaleDownStabilized",
          "recent recommendations were higher than current one, applying the highest recent"
              + " recommendation");
  private static final Cause WITHIN_RANGE =
      new Cause("DesiredWithinRange", "the desired count is within the acceptable range");
  private static final Cause TOO_MANY =
      new Cause(
          "TooManyReplicas", "the desired replica count is more than the maximum replica count");
  private static final Cause TOO_FEW =
      new Cause(
          "TooFewReplicas", "the desired replica count is less than the minimum replica count");
  private static final Cause SCALE_UP_LIMIT =
      new Cause(
          "ScaleUpLimit",
          "the desired replica count is increasing faster than the maximum scale rate");
  private static final Cause SCALE_DOWN_LIMIT =
      new Cause(
          "ScaleDownLimit",
          "the desired replica count is decreasing faster than the maximum scale rate");

  /** The reason and message of a condition. */
  record Cause(String reason, String message) {}

  /** The current, minimum, maximum and desired replica counts. */
  record ReplicaRequest(int current, int min, int max, int desired) {}

  boolean isLimited() {
    return replicas != stabilized;
  }

  static HpaLimitedReplicaCount of(
      ReplicaRequest request,
      @Nullable HorizontalPodAutoscalerBehavior behavior,
      ScalingHistory history,
      Duration stabilization,
      Instant now) {
    return behavior == null
        ? withDefaults(request, history, stabilization, now)
        : withRules(
            request,
            ScalingRules.up(behavior.getScaleUp()),
            ScalingRules.down(behavior.getScaleDown(), stabilization),
            history,
            now);
  }

  private static HpaLimitedReplicaCount withDefaults(
      ReplicaRequest request, ScalingHistory history, Duration stabilization, Instant now) {
    ScalingHistory updatedHistory =
        history.withRecommendation(request.desired(), now, stabilization);
    int stabilized =
        updatedHistory.recommendations().stream()
            .mapToInt(ScalingHistory.Entry::replicas)
            .max()
            .orElseThrow();
    int scaleUpLimit =
        Math.clamp(2L * request.current(), SCALE_UP_LIMIT_MINIMUM, Integer.MAX_VALUE);
    int max = Math.min(request.max(), scaleUpLimit);
    int replicas = stabilized;
    Cause limit = WITHIN_RANGE;
    if (stabilized < request.min()) {
      replicas = request.min();
      limit = TOO_FEW;
    } else if (stabilized > max) {
      replicas = max;
      limit = request.max() > scaleUpLimit ? SCALE_UP_LIMIT : TOO_MANY;
    }
    Cause ableToScale = stabilized == request.desired() ? READY : SCALE_DOWN_STABILIZED;
    return new HpaLimitedReplicaCount(stabilized, replicas, ableToScale, limit, updatedHistory);
  }

  private static HpaLimitedReplicaCount withRules(
      ReplicaRequest request,
      ScalingRules up,
      ScalingRules down,
      ScalingHistory history,
      Instant now) {
    int desired = request.desired();
    int floor = stabilize(history, desired, now.minus(up.window()), Math::min);
    int ceiling = stabilize(history, desired, now.minus(down.window()), Math::max);
    int stabilized = Math.min(Math.max(request.current(), floor), ceiling);
    Cause stabilizedCause =
        desired >= request.current() ? SCALE_UP_STABILIZED : SCALE_DOWN_STABILIZED;
    Duration retention = up.window().compareTo(down.window()) > 0 ? up.window() : down.window();
    int replicas = stabilized;
    Cause limit = WITHIN_RANGE;
    if (stabilized > request.current()) {
      int rateLimit = up.scaleUpLimit(request.current(), history, now);
      int max = Math.min(request.max(), rateLimit);
      if (stabilized > max) {
        replicas = max;
        limit = request.max() > rateLimit ? SCALE_UP_LIMIT : TOO_MANY;
      }
    } else if (stabilized < request.current()) {
      int rateLimit = down.scaleDownLimit(request.current(), history, now);
      int min = Math.max(request.min(), rateLimit);
      if (stabilized < min) {
        replicas = min;
        limit = request.min() < rateLimit ? SCALE_DOWN_LIMIT : TOO_FEW;
      }
    }
    return new HpaLimitedReplicaCount(
        stabilized,
        replicas,
        stabilized == desired ? READY : stabilizedCause,
        limit,
        history.withRecommendation(desired, now, retention));
  }

  private static int stabilize(
      ScalingHistory history, int desired, Instant since, IntBinaryOperator choice) {
    return history.recommendations().stream()
        .filter(each -> each.at().isAfter(since))
        .mapToInt(ScalingHistory.Entry::replicas)
        .reduce(desired, choice);
  }
}
