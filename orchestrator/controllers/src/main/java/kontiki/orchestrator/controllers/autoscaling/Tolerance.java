package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingRules;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import org.jspecify.annotations.Nullable;

/** The fractions by which usage may be below or above the target without triggering scaling. */
record Tolerance(double below, double above) {
  /** Returns the tolerance from the HPA's behavior, or the fallback where it is unset. */
  static Tolerance of(HorizontalPodAutoscaler autoscaler, double otherwise) {
    HorizontalPodAutoscalerBehavior behavior = autoscaler.getSpec().getBehavior();
    return behavior == null
        ? new Tolerance(otherwise, otherwise)
        : new Tolerance(
            of(behavior.getScaleDown(), otherwise), of(behavior.getScaleUp(), otherwise));
  }

  private static double of(@Nullable HPAScalingRules rules, double otherwise) {
    Quantity own = rules == null ? null : rules.getTolerance();
    return own == null ? otherwise : own.getNumericalAmount().doubleValue();
  }

  boolean covers(double ratio) {
    return 1 - below <= ratio && ratio <= 1 + above;
  }
}
