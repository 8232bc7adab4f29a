package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingPolicy;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The scale-up or scale-down rules of an HPA's behavior, with Kubernetes defaults for unset fields.
 *
 * @param window the stabilization window
 * @param select the policy to apply: Max, Min or Disabled
 */
record ScalingRules(Duration window, String select, List<HPAScalingPolicy> policies) {
  private static final int PERIOD_SECONDS = 15;
  private static final HPAScalingPolicy HUNDRED_PERCENT =
      new HPAScalingPolicy(PERIOD_SECONDS, "Percent", 100);
  private static final HPAScalingPolicy FOUR_PODS = new HPAScalingPolicy(PERIOD_SECONDS, "Pods", 4);

  static ScalingRules up(@Nullable HPAScalingRules rules) {
    return of(rules, Duration.ZERO, List.of(FOUR_PODS, HUNDRED_PERCENT));
  }

  static ScalingRules down(@Nullable HPAScalingRules rules, Duration stabilization) {
    return of(rules, stabilization, List.of(HUNDRED_PERCENT));
  }

  private static ScalingRules of(
      @Nullable HPAScalingRules rules, Duration window, List<HPAScalingPolicy> policies) {
    if (rules == null) {
      return new ScalingRules(window, "Max", policies);
    }
    Integer seconds = rules.getStabilizationWindowSeconds();
    boolean hasPolicies = rules.getPolicies() != null && !rules.getPolicies().isEmpty();
    return new ScalingRules(
        seconds == null ? window : Duration.ofSeconds(seconds),
        rules.getSelectPolicy() == null ? "Max" : rules.getSelectPolicy(),
        hasPolicies ? List.copyOf(rules.getPolicies()) : policies);
  }

  /** Returns how long scale events must be retained. */
  Duration longestPeriod() {
    int seconds = policies.stream().mapToInt(HPAScalingPolicy::getPeriodSeconds).max().orElse(0);
    return Duration.ofSeconds(seconds);
  }

  /** Returns the highest count that the policies allow now, never below the current one. */
  int scaleUpLimit(int current, ScalingHistory history, Instant now) {
    IntStream limits =
        policies.stream()
            .mapToInt(policy -> {
              int before = current - history.changeSince(periodStart(policy, now));
              return policy.getType().equals("Pods")
                  ? Math.clamp((long) before + policy.getValue(), 0, Integer.MAX_VALUE)
                  : (int) Math.ceil(before * (1 + policy.getValue() / 100.0));
            });
    return Math.max(current, selectLimit(limits, select.equals("Max")).orElse(current));
  }

  /** Returns the lowest count that the policies allow now, never above the current one. */
  int scaleDownLimit(int current, ScalingHistory history, Instant now) {
    IntStream limits =
        policies.stream()
            .mapToInt(policy -> {
              int before = current - history.changeSince(periodStart(policy, now));
              return policy.getType().equals("Pods")
                  ? before - policy.getValue()
                  : (int) (before * (1 - policy.getValue() / 100.0));
            });
    return Math.min(current, selectLimit(limits, select.equals("Min")).orElse(current));
  }

  private static Instant periodStart(HPAScalingPolicy policy, Instant now) {
    return now.minusSeconds(policy.getPeriodSeconds());
  }

  private OptionalInt selectLimit(IntStream limits, boolean greatest) {
    return select.equals("Disabled") ? OptionalInt.empty() : greatest ? limits.max() : limits.min();
  }
}
