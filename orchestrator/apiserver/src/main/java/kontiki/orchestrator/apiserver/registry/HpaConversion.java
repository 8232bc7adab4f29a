package kontiki.orchestrator.apiserver.registry;

import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Converts HorizontalPodAutoscalers between autoscaling/v1 and autoscaling/v2. The only metric in
 * v1 is CPU utilization; the other v2 fields are preserved in annotations, as in Kubernetes. Pure.
 */
final class HpaConversion {
  private static final String METRICS = "autoscaling.alpha.kubernetes.io/metrics";
  private static final String CURRENT = "autoscaling.alpha.kubernetes.io/current-metrics";
  private static final String CONDITIONS = "autoscaling.alpha.kubernetes.io/conditions";
  private static final String BEHAVIOR = "autoscaling.alpha.kubernetes.io/behavior";

  private HpaConversion() {}

  static JsonObject convert(JsonObject autoscaler, String toVersion) {
    JsonObject copy = autoscaler.deepCopy();
    copy.put("apiVersion", "autoscaling/" + toVersion);
    return toVersion.equals("v1") ? toV1(copy) : toV2(copy);
  }

  private static JsonObject toV1(JsonObject object) {
    JsonObject spec = object.ensureObject("spec");
    JsonArray others = new JsonArray();
    for (JsonObject metric : spec.objects("metrics")) {
      Long utilization = cpuUtilization(metric, "target");
      if (utilization != null && !spec.has("targetCPUUtilizationPercentage")) {
        spec.put("targetCPUUtilizationPercentage", utilization);
      } else {
        others.append(metric);
      }
    }
    spec.remove("metrics");
    annotate(object, METRICS, others.isEmpty() ? null : others);
    annotate(object, BEHAVIOR, spec.remove("behavior"));
    // These fields are required in v1.
    JsonObject status = object.ensureObject("status");
    status.put("currentReplicas", status.integer("currentReplicas", 0));
    status.put("desiredReplicas", status.integer("desiredReplicas", 0));
    for (JsonObject metric : status.objects("currentMetrics")) {
      Long utilization = cpuUtilization(metric, "current");
      status.putUnlessNull("currentCPUUtilizationPercentage", utilization);
    }
    annotate(object, CURRENT, status.remove("currentMetrics"));
    annotate(object, CONDITIONS, status.remove("conditions"));
    return object;
  }

  private static @Nullable Long cpuUtilization(JsonObject metric, String field) {
    boolean cpu =
        "Resource".equals(metric.get("type")) && "cpu".equals(metric.at("resource", "name"));
    return cpu ? metric.integerAt("resource", field, "averageUtilization") : null;
  }

  private static void annotate(JsonObject object, String key, @Nullable Object value) {
    if (value != null) {
      object.ensureObject("metadata").ensureObject("annotations").put(key, Json.writeText(value));
    }
  }

  private static JsonObject toV2(JsonObject object) {
    JsonObject spec = object.ensureObject("spec");
    JsonArray metrics = new JsonArray();
    Object utilization = spec.remove("targetCPUUtilizationPercentage");
    if (utilization != null) {
      JsonObject target = JsonObject.of("type", "Utilization", "averageUtilization", utilization);
      metrics.append(
          JsonObject.of(
              "type", "Resource", "resource", JsonObject.of("name", "cpu", "target", target)));
    }
    if (removeAnnotation(object, METRICS) instanceof JsonArray others) {
      metrics.addAll(others);
    }
    spec.putUnlessEmpty("metrics", metrics);
    spec.putUnlessNull("behavior", removeAnnotation(object, BEHAVIOR));
    JsonObject status = object.object("status");
    Object current = removeAnnotation(object, CURRENT);
    Object conditions = removeAnnotation(object, CONDITIONS);
    if (status != null) {
      status.remove("currentCPUUtilizationPercentage");
      status.putUnlessNull("currentMetrics", current);
      status.putUnlessNull("conditions", conditions);
    }
    return object;
  }

  /** Removes an annotation and returns its parsed value. */
  private static @Nullable Object removeAnnotation(JsonObject object, String key) {
    JsonObject annotations = object.objectAt("metadata", "annotations");
    if (annotations == null || !(annotations.remove(key) instanceof String text)) {
      return null;
    }
    if (annotations.isEmpty()) {
      object.ensureObject("metadata").remove("annotations");
    }
    return Json.parse(text.getBytes(StandardCharsets.UTF_8));
  }
}
