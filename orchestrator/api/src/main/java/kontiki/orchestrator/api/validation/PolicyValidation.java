package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Validates PodDisruptionBudgets. Stateless. */
final class PolicyValidation {
  private PolicyValidation() {}

  static void disruptionBudget(Part budget, @Nullable JsonObject old) {
    Part spec = budget.part("spec");
    if (spec.has("minAvailable") && spec.has("maxUnavailable")) {
      spec.invalid("", spec.fields(), "minAvailable and maxUnavailable cannot be both set");
    }
    for (String name : List.of("minAvailable", "maxUnavailable")) {
      if (spec.has(name)) {
        WorkloadValidation.share(spec, name);
        WorkloadValidation.notMoreThanAll(spec, name);
      }
    }
    LabelRules.selector(spec, "selector");
    spec.oneOf("unhealthyPodEvictionPolicy", List.of("AlwaysAllow", "IfHealthyBudget"));
  }
}
