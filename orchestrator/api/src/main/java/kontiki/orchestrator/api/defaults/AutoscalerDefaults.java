package kontiki.orchestrator.api.defaults;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** Sets the defaults of HorizontalPodAutoscalers. */
final class AutoscalerDefaults {
  private static final int CPU_UTILIZATION_PERCENT = 80;

  /** Holds the metrics that autoscaling/v1 has no field for. */
  private static final String METRICS_ANNOTATION = "autoscaling.alpha.kubernetes.io/metrics";

  private AutoscalerDefaults() {}

  static void v1(JsonObject autoscaler) {
    JsonObject spec = autoscaler.ensureObject("spec");
    FieldDefaulter.setIfNull(spec, "minReplicas", 1);
    if (autoscaler.at("metadata", "annotations", METRICS_ANNOTATION) == null) {
      FieldDefaulter.setIfNull(spec, "targetCPUUtilizationPercentage", CPU_UTILIZATION_PERCENT);
    }
  }

  static void v2(JsonObject autoscaler) {
    JsonObject spec = autoscaler.ensureObject("spec");
    FieldDefaulter.setIfNull(spec, "minReplicas", 1);
    if (spec.objects("metrics").isEmpty()) {
      JsonObject target =
          JsonObject.of("type", "Utilization", "averageUtilization", CPU_UTILIZATION_PERCENT);
      spec.put(
          "metrics",
          List.of(
              JsonObject.of(
                  "type", "Resource", "resource", JsonObject.of("name", "cpu", "target", target))));
    }
    JsonObject behavior = spec.object("behavior");
    if (behavior != null) {
      scalingRules(
          behavior.ensureObject("scaleUp"), 0, policy("Pods", 4, 15), policy("Percent", 100, 15));
      JsonObject down = behavior.ensureObject("scaleDown");
      FieldDefaulter.setIfNull(down, "selectPolicy", "Max");
      if (down.get("policies") == null) {
        down.put("policies", JsonArray.of(policy("Percent", 100, 15)));
      }
    }
  }

  private static void scalingRules(JsonObject rules, int window, JsonObject... policies) {
    FieldDefaulter.setIfNull(rules, "stabilizationWindowSeconds", window);
    FieldDefaulter.setIfNull(rules, "selectPolicy", "Max");
    if (rules.get("policies") == null) {
      rules.put("policies", List.of(policies));
    }
  }

  private static JsonObject policy(String type, int value, int period) {
    return JsonObject.of("type", type, "value", value, "periodSeconds", period);
  }
}
