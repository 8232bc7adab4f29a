package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Validates HorizontalPodAutoscalers of all API versions. Stateless. */
final class AutoscalerValidation {
  private static final long WINDOW_MAX = 3_600;
  private static final long PERIOD_MAX = 1_800;
  private static final List<String> TYPES =
      List.of("ContainerResource", "External", "Object", "Pods", "Resource");

  private AutoscalerValidation() {}

  static void autoscaler(Part autoscaler, @Nullable JsonObject old) {
    Part spec = autoscaler.part("spec");
    long least = spec.number("minReplicas", 1);
    long most = spec.number("maxReplicas", 0);
    if (least < 1) {
      spec.invalid("minReplicas", least, "must be greater than or equal to 1");
    }
    if (most < 1) {
      spec.invalid("maxReplicas", most, "must be greater than 0");
    }
    if (most < least) {
      spec.invalid("maxReplicas", most, "must be greater than or equal to `minReplicas`");
    }
    object(spec.part("scaleTargetRef"));
    Long load = spec.number("targetCPUUtilizationPercentage");
    if (load != null && load < 1) {
      spec.invalid("targetCPUUtilizationPercentage", load, "must be greater than 0");
    }
    spec.parts("metrics").forEach(AutoscalerValidation::metric);
    for (String direction : List.of("scaleUp", "scaleDown")) {
      if (spec.part("behavior").has(direction)) {
        behavior(spec.part("behavior").part(direction));
      }
    }
  }

  private static void object(Part reference) {
    reference.presentAndFormed("kind", Names::pathSegment);
    reference.presentAndFormed("name", Names::pathSegment);
  }

  private static void metric(Part metric) {
    String type = metric.text("type");
    if (type.isEmpty()) {
      metric.required("type", "must specify a metric source type");
    }
    if (!TYPES.contains(type)) {
      metric.unsupported("type", type, TYPES);
      return;
    }
    String source = Character.toLowerCase(type.charAt(0)) + type.substring(1);
    if (!metric.has(source)) {
      metric.required(source, "must populate information for the given metric source");
    }
    for (String other : List.of("object", "external", "pods", "resource", "containerResource")) {
      if (metric.has(other) && !other.equals(source)) {
        metric.forbidden(other, "must populate the given metric source only");
      }
    }
    if (metric.has(source)) {
      source(metric.part(source), source);
    }
  }

  private static void source(Part source, String kind) {
    boolean ofContainers = kind.equals("resource") || kind.equals("containerResource");
    if (kind.equals("object")) {
      object(source.part("describedObject"));
    }
    if (!ofContainers) {
      Part metric = source.part("metric");
      if (metric.text("name").isEmpty()) {
        metric.required("name", "must specify a metric name");
      }
      metric.formed("name", Names::pathSegment);
    } else if (source.text("name").isEmpty()) {
      source.required("name", "must specify a resource name");
    }
    if (kind.equals("containerResource") && source.text("container").isEmpty()) {
      source.required("container", "must specify a container");
    }
    Part target = source.part("target");
    target(target);
    wanted(target, kind);
  }

  private static void target(Part target) {
    String type = target.text("type");
    if (type.isEmpty()) {
      target.required("type", "must specify a metric target type");
    }
    if (!List.of("Utilization", "Value", "AverageValue").contains(type)) {
      target.invalid("type", type, "must be either Utilization, Value, or AverageValue");
    }
    for (String name : List.of("value", "averageValue")) {
      Object amount = target.value(name);
      if (amount != null && Quantity.ofTree(amount).signum() <= 0) {
        target.invalid(name, amount, "must be positive");
      }
    }
    Long percent = target.number("averageUtilization");
    if (percent != null && percent < 1) {
      target.invalid("averageUtilization", percent, "must be greater than 0");
    }
  }

  /** Checks that the target sets the fields that its metric source type requires. */
  private static void wanted(Part target, String kind) {
    boolean average = target.has("averageValue");
    switch (kind) {
      case "pods" -> {
        if (!average) {
          target.required("averageValue", "must specify a positive target averageValue");
        }
      }
      case "object" -> {
        if (!average && !target.has("value")) {
          target.required("averageValue", "must set either a target value or averageValue");
        }
      }
      case "external" -> {
        if (!average && !target.has("value")) {
          target.required(
              "averageValue", "must set either a target value for metric or a per-pod target");
        } else if (average && target.has("value")) {
          target.forbidden(
              "value", "may not set both a target value for metric and a per-pod target");
        }
      }
      default -> {
        if (!average && !target.has("averageUtilization")) {
          target.required(
              "averageUtilization", "must set either a target raw value or a target utilization");
        } else if (average && target.has("averageUtilization")) {
          target.forbidden(
              "averageValue", "may not set both a target raw value and a target utilization");
        }
      }
    }
  }

  private static void behavior(Part rules) {
    Long window = rules.number("stabilizationWindowSeconds");
    if (window != null && window < 0) {
      rules.invalid("stabilizationWindowSeconds", window, "must be greater than or equal to zero");
    } else if (window != null && window > WINDOW_MAX) {
      rules.invalid(
          "stabilizationWindowSeconds", window, "must be less than or equal to " + WINDOW_MAX);
    }
    rules.oneOf("selectPolicy", List.of("Disabled", "Max", "Min"));
    List<Part> policies = rules.parts("policies");
    if (policies.isEmpty()) {
      rules.required("policies", "must specify at least one Policy");
    }
    for (Part policy : policies) {
      if (!List.of("Percent", "Pods").contains(policy.text("type"))) {
        policy.unsupported("type", policy.text("type"), List.of("Percent", "Pods"));
      }
      for (String name : List.of("value", "periodSeconds")) {
        if (policy.number(name, 0) <= 0) {
          policy.invalid(name, policy.number(name, 0), "must be greater than zero");
        }
      }
      if (policy.number("periodSeconds", 0) > PERIOD_MAX) {
        policy.invalid(
            "periodSeconds",
            policy.value("periodSeconds"),
            "must be less than or equal to " + PERIOD_MAX);
      }
    }
  }
}
