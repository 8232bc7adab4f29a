package kontiki.orchestrator.controllers.autoscaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingPolicy;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingRulesBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehaviorBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests stabilization and rate limits for an HPA with 2 to 20 replicas. */
class HpaLimitedReplicaCountTest {
  private static final Instant NOW = PodMetricsFixture.NOW;
  private static final Duration STABILIZATION = Duration.ofMinutes(5);

  private static HpaLimitedReplicaCount scale(
      int current,
      int wanted,
      @Nullable HorizontalPodAutoscalerBehavior behavior,
      ScalingHistory history) {
    return HpaLimitedReplicaCount.of(
        new HpaLimitedReplicaCount.ReplicaRequest(current, 2, 20, wanted),
        behavior,
        history,
        STABILIZATION,
        NOW);
  }

  /** Returns a history with one earlier recommendation, or none if it is 0. */
  private static ScalingHistory historyWith(int replicas, int secondsAgo) {
    return replicas == 0
        ? ScalingHistory.NONE
        : ScalingHistory.NONE.withRecommendation(
            replicas, NOW.minusSeconds(secondsAgo), STABILIZATION);
  }

  @ParameterizedTest(name = "{0} to {1}, wished {2} {3} s ago: {4}")
  @CsvSource({
    "3, 5, 0, 0, 5, ReadyForNewScale, DesiredWithinRange",
    "2, 9, 0, 0, 4, ReadyForNewScale, ScaleUpLimit",
    "5, 15, 0, 0, 10, ReadyForNewScale, ScaleUpLimit",
    "15, 25, 0, 0, 20, ReadyForNewScale, TooManyReplicas",
    "3, 1, 0, 0, 2, ReadyForNewScale, TooFewReplicas",
    "9, 3, 0, 0, 3, ReadyForNewScale, DesiredWithinRange",
    "9, 3, 7, 300, 7, ScaleDownStabilized, DesiredWithinRange",
    "9, 3, 7, 301, 3, ReadyForNewScale, DesiredWithinRange",
  })
  void appliesDefaultLimitsWithoutBehavior(
      int current, int wanted, int earlier, int ago, int replicas, String able, String limit) {
    HpaLimitedReplicaCount pace = scale(current, wanted, null, historyWith(earlier, ago));
    assertThat(pace.replicas()).isEqualTo(replicas);
    assertThat(pace.ableToScale().reason()).isEqualTo(able);
    assertThat(pace.limit().reason()).isEqualTo(limit);
    assertThat(pace.isLimited()).isEqualTo(!limit.equals("DesiredWithinRange"));
  }

  /** Two pods or 50% per minute, in both directions. */
  private static HorizontalPodAutoscalerBehavior behavior(
      String select, int upSeconds, int downSeconds) {
    HPAScalingRulesBuilder rules =
        new HPAScalingRulesBuilder()
            .withSelectPolicy(select)
            .withPolicies(
                new HPAScalingPolicy(60, "Pods", 2), new HPAScalingPolicy(60, "Percent", 50));
    return new HorizontalPodAutoscalerBehaviorBuilder()
        .withScaleUp(rules.withStabilizationWindowSeconds(upSeconds).build())
        .withScaleDown(rules.withStabilizationWindowSeconds(downSeconds).build())
        .build();
  }

  @ParameterizedTest(name = "{0}: {1} to {2}, {3} more since {4} s: {5}")
  @CsvSource({
    "Max, 10, 20, 0, 0, 15, ScaleUpLimit",
    "Min, 10, 20, 0, 0, 12, ScaleUpLimit",
    "Disabled, 10, 20, 0, 0, 10, ScaleUpLimit",
    "Max, 10, 13, 0, 0, 13, DesiredWithinRange",
    "Max, 15, 25, 0, 0, 20, TooManyReplicas",
    // Replicas added within the period count against the policies.
    "Max, 15, 20, 5, 30, 15, ScaleUpLimit",
    "Max, 15, 20, 5, 60, 20, DesiredWithinRange",
    "Max, 10, 3, 0, 0, 5, ScaleDownLimit",
    "Min, 10, 3, 0, 0, 8, ScaleDownLimit",
    "Disabled, 10, 3, 0, 0, 10, ScaleDownLimit",
    "Max, 5, 2, -5, 30, 5, ScaleDownLimit",
    "Max, 3, 1, 0, 0, 2, TooFewReplicas",
  })
  void policiesLimitTheChange(
      String select, int current, int wanted, int change, int ago, int replicas, String limit) {
    ScalingHistory history =
        change == 0
            ? ScalingHistory.NONE
            : ScalingHistory.NONE.withScaleEvent(
                current - change, current, NOW.minusSeconds(ago), Duration.ofMinutes(1));
    HpaLimitedReplicaCount pace = scale(current, wanted, behavior(select, 0, 0), history);
    assertThat(pace.replicas()).isEqualTo(replicas);
    assertThat(pace.limit().reason()).isEqualTo(limit);
  }

  @ParameterizedTest(name = "{0} to {1}, wished {2} {3} s ago: {4}")
  @CsvSource({
    "4, 6, 5, 59, 5, ScaleUpStabilized",
    "4, 6, 3, 59, 4, ScaleUpStabilized",
    "4, 6, 5, 60, 6, ReadyForNewScale",
    "9, 7, 8, 119, 8, ScaleDownStabilized",
    "9, 7, 8, 120, 7, ReadyForNewScale",
  })
  void earlierRecommendationsStabilizeScaling(
      int current, int wanted, int earlier, int ago, int replicas, String able) {
    HpaLimitedReplicaCount pace =
        scale(current, wanted, behavior("Max", 60, 120), historyWith(earlier, ago));
    assertThat(pace.replicas()).isEqualTo(replicas);
    assertThat(pace.ableToScale().reason()).isEqualTo(able);
  }

  @Test
  void historyIsBounded() {
    ScalingHistory history = ScalingHistory.NONE;
    for (int second = 0; second < 10_000; second += 15) {
      history =
          history
              .withRecommendation(3, NOW.plusSeconds(second), STABILIZATION)
              .withScaleEvent(3, 4, NOW.plusSeconds(second), STABILIZATION);
    }
    assertThat(List.of(history.recommendations().size(), history.scaleUps().size()))
        .containsOnly(21);
  }

  @Test
  void scaleEventExpiresAfterClockWasSetBack() {
    Instant setBackTo = Instant.EPOCH;
    ScalingHistory moved =
        ScalingHistory.NONE
            .withScaleEvent(1, 3, setBackTo.plusSeconds(3600), Duration.ofMinutes(1))
            .notAfter(setBackTo);
    assertThat(moved.changeSince(setBackTo.minusSeconds(1))).isEqualTo(2);
    assertThat(moved.changeSince(setBackTo.plusSeconds(1))).isZero();
  }
}
