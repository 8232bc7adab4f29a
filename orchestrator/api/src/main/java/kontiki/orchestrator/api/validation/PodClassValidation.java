package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates RuntimeClasses and PriorityClasses. Stateless. */
final class PodClassValidation {
  private static final long HIGHEST_USER_PRIORITY = 1_000_000_000;
  private static final Map<String, Long> SYSTEM_PRIORITIES =
      Map.of("system-cluster-critical", 2_000_000_000L, "system-node-critical", 2_000_001_000L);

  private PodClassValidation() {}

  static void runtimeClass(ValidatedObjectView type, @Nullable JsonObject old) {
    type.addInvalid("handler", type.string("handler"), Names.dnsLabel(type.string("handler")));
    ValidatedObjectView overhead = type.child("overhead");
    ResourceRequirementsValidation.container(
        overhead.withFields(JsonObject.of("limits", overhead.child("podFixed").fields())),
        Set.of());
    ValidatedObjectView scheduling = type.child("scheduling");
    LabelValidation.labels(scheduling, "nodeSelector");
    // Kubernetes repeats the field name in these paths.
    SchedulingValidation.tolerations(type.child("scheduling", "scheduling.tolerations"));
    Set<List<String>> seen = new HashSet<>();
    for (ValidatedObjectView toleration : scheduling.children("tolerations")) {
      if (!seen.add(
          Stream.of("key", "operator", "value", "effect").map(toleration::string).toList())) {
        toleration.duplicate("", toleration.fields());
      }
    }
    if (old != null) {
      type.checkImmutable("handler", old);
    }
  }

  static void priorityClass(ValidatedObjectView type, @Nullable JsonObject old) {
    if (old != null) {
      if (type.number("value", 0) != old.integer("value", 0)) {
        type.forbidden("value", "may not be changed in an update.");
      }
      type.checkImmutable("preemptionPolicy", old);
      return;
    }
    String name = type.child("metadata").string("name");
    if (name.startsWith("system-")) {
      String problem = systemClassProblem(type, name);
      if (problem != null) {
        type.forbidden(
            "metadata.name",
            "priority class names with 'system-' prefix are reserved for system use only. error: "
                + problem);
      }
    } else if (type.number("value", 0) > HIGHEST_USER_PRIORITY) {
      type.forbidden(
          "value", "maximum allowed value of a user defined priority is " + HIGHEST_USER_PRIORITY);
    }
    type.requireOneOf("preemptionPolicy", List.of("PreemptLowerPriority", "Never"));
  }

  private static @Nullable String systemClassProblem(ValidatedObjectView type, String name) {
    Long value = SYSTEM_PRIORITIES.get(name);
    if (value == null) {
      return name + " is not a known system priority class";
    } else if (type.number("value", 0) != value) {
      return "value of " + name + " PriorityClass must be " + value;
    }
    return type.bool("globalDefault")
        ? "globalDefault of " + name + " PriorityClass must be false"
        : null;
  }
}
