package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Validates PodDisruptionBudgets. Stateless. */
final class PodDisruptionBudgetValidation {
  private PodDisruptionBudgetValidation() {}

  static void disruptionBudget(ValidatedObjectView budget, @Nullable JsonObject old) {
    ValidatedObjectView spec = budget.child("spec");
    if (spec.has("minAvailable") && spec.has("maxUnavailable")) {
      spec.invalid("", spec.fields(), "minAvailable and maxUnavailable cannot be both set");
    }
    for (String name : List.of("minAvailable", "maxUnavailable")) {
      if (spec.has(name)) {
        WorkloadValidation.checkIntOrPercent(spec, name);
        WorkloadValidation.checkAtMost100Percent(spec, name);
      }
    }
    LabelValidation.selector(spec, "selector");
    spec.oneOf("unhealthyPodEvictionPolicy", List.of("AlwaysAllow", "IfHealthyBudget"));
  }
}
