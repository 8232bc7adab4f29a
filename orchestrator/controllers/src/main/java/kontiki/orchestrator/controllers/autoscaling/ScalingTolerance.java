package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingRules;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import org.jspecify.annotations.Nullable;

/** The fractions by which usage may be below or above the target without triggering scaling. */
record ScalingTolerance(double below, double above) {
  /** Returns the tolerance from the HPA's behavior, or the fallback where it is unset. */
  static ScalingTolerance of(HorizontalPodAutoscaler autoscaler, double fallback) {
    HorizontalPodAutoscalerBehavior behavior = autoscaler.getSpec().getBehavior();
    return behavior == null
        ? new ScalingTolerance(fallback, fallback)
        : new ScalingTolerance(
            of(behavior.getScaleDown(), fallback), of(behavior.getScaleUp(), fallback));
  }

  private static double of(@Nullable HPAScalingRules rules, double fallback) {
    Quantity own = rules == null ? null : rules.getTolerance();
    return own == null ? fallback : own.getNumericalAmount().doubleValue();
  }

  boolean isWithin(double ratio) {
    return 1 - below <= ratio && ratio <= 1 + above;
  }
}
