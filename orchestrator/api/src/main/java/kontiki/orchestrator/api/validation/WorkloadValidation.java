package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IntOrPercent;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates long-running workloads (kubernetes, pkg/apis/apps/validation). The selector must match
 * the pod template and, except in a ReplicationController, is immutable. Stateless.
 */
final class WorkloadValidation {
  private static final Set<String> STATEFUL_CHANGEABLE =
      Set.of(
          "replicas",
          "ordinals",
          "template",
          "updateStrategy",
          "revisionHistoryLimit",
          "persistentVolumeClaimRetentionPolicy",
          "minReadySeconds");

  private WorkloadValidation() {}

  static void controller(Part object, @Nullable JsonObject old) {
    Part spec = object.part("spec");
    spec.notNegative("minReadySeconds");
    JsonObject selector = spec.part("selector").fields();
    if (selector.isEmpty()) {
      spec.required("selector", "");
    }
    spec.notNegative("replicas");
    if (!spec.has("template")) {
      spec.required("template", "");
      return;
    }
    if (!selector.isEmpty()) {
      fits(spec, LabelSelector.ofMap(selector));
    }
    PodValidation.template(spec.part("template"));
    PodValidation.runsForEver(spec.part("template"), "ReplicationController");
  }

  static void replicaSet(Part object, @Nullable JsonObject old) {
    Part spec = object.part("spec");
    spec.notNegative("replicas", "minReadySeconds");
    if (selector(spec, "deployment", "invalid label selector")) {
      PodValidation.template(spec.part("template"));
      PodValidation.runsForEver(spec.part("template"), "ReplicaSet");
    }
    selectorStays(spec, old);
  }

  static void deployment(Part object, @Nullable JsonObject old) {
    Part spec = object.part("spec");
    spec.notNegative("replicas");
    if (selector(spec, "deployment", "invalid label selector")) {
      PodValidation.template(spec.part("template"));
      PodValidation.runsForEver(spec.part("template"), "ReplicaSet");
    }
    Part strategy = spec.part("strategy");
    Part rolling = strategy.part("rollingUpdate");
    switch (strategy.text("type")) {
      case "Recreate" -> {
        if (strategy.has("rollingUpdate")) {
          strategy.forbidden(
              "rollingUpdate", "may not be specified when strategy `type` is 'Recreate'");
        }
      }
      case "RollingUpdate" -> {
        share(rolling, "maxUnavailable");
        share(rolling, "maxSurge");
        if (amount(rolling, "maxUnavailable") == 0 && amount(rolling, "maxSurge") == 0) {
          rolling.invalid(
              "maxUnavailable",
              rolling.value("maxUnavailable"),
              "may not be 0 when `maxSurge` is 0");
        }
        notMoreThanAll(rolling, "maxUnavailable");
      }
      default ->
          spec.unsupported("strategy", strategy.fields(), List.of("Recreate", "RollingUpdate"));
    }
    spec.notNegative("minReadySeconds", "revisionHistoryLimit", "progressDeadlineSeconds");
    Long deadline = spec.number("progressDeadlineSeconds");
    if (deadline != null && deadline <= spec.number("minReadySeconds", 0)) {
      spec.invalid("progressDeadlineSeconds", deadline, "must be greater than minReadySeconds");
    }
    selectorStays(spec, old);
  }

  static void daemonSet(Part object, @Nullable JsonObject old) {
    Part spec = object.part("spec");
    LabelRules.selector(spec, "selector");
    LabelSelector selector = parsed(spec);
    if (selector != null) {
      fits(spec, selector);
    }
    if (spec.has("selector") && LabelRules.isEmpty(spec.fields().object("selector"))) {
      spec.invalid("selector", spec.value("selector"), "empty selector is invalid for daemonset");
    }
    PodValidation.template(spec.part("template"));
    PodValidation.runsForEver(spec.part("template"), "DaemonSet");
    spec.notNegative("minReadySeconds");
    Part strategy = spec.part("updateStrategy");
    switch (strategy.text("type")) {
      case "OnDelete" -> {
        // OnDelete has no parameters.
      }
      case "RollingUpdate" -> rollingDaemons(strategy);
      default ->
          spec.unsupported(
              "updateStrategy", strategy.fields(), List.of("RollingUpdate", "OnDelete"));
    }
    spec.notNegative("revisionHistoryLimit");
    selectorStays(spec, old);
  }

  private static void rollingDaemons(Part strategy) {
    if (!strategy.has("rollingUpdate")) {
      strategy.required("rollingUpdate", "");
      return;
    }
    Part rolling = strategy.part("rollingUpdate");
    for (String name : List.of("maxUnavailable", "maxSurge")) {
      share(rolling, name);
    }
    for (String name : List.of("maxUnavailable", "maxSurge")) {
      notMoreThanAll(rolling, name);
    }
    boolean surges = amount(rolling, "maxSurge") != 0;
    boolean lacks = amount(rolling, "maxUnavailable") != 0;
    if (surges && lacks) {
      rolling.invalid(
          "maxSurge", rolling.value("maxSurge"), "may not be set when maxUnavailable is non-zero");
    } else if (!surges && !lacks) {
      rolling.required("maxUnavailable", "cannot be 0 when maxSurge is 0");
    }
  }

  static void statefulSet(Part object, @Nullable JsonObject old) {
    Part spec = object.part("spec");
    String order = spec.text("podManagementPolicy");
    if (order.isEmpty()) {
      spec.required("podManagementPolicy", "");
    } else if (!order.equals("OrderedReady") && !order.equals("Parallel")) {
      spec.invalid("podManagementPolicy", order, "must be 'OrderedReady' or 'Parallel'");
    }
    statefulStrategy(spec);
    Part retention = spec.part("persistentVolumeClaimRetentionPolicy");
    retention.oneOf("whenDeleted", List.of("Retain", "Delete"));
    retention.oneOf("whenScaled", List.of("Retain", "Delete"));
    spec.notNegative("replicas", "minReadySeconds");
    spec.part("ordinals").notNegative("start");
    if (selector(spec, "statefulset", "")) {
      Part template = spec.part("template");
      PodValidation.template(template.with(withClaims(template.fields(), spec)));
    }
    PodValidation.runsForEver(spec.part("template"), "StatefulSet");
    if (old != null && changedOtherwise(spec.fields(), Validation.part(old, "spec"))) {
      object.forbidden(
          "spec",
          "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template',"
              + " 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy'"
              + " and 'minReadySeconds' are forbidden");
    }
  }

  /**
   * Returns the pod template with a volume added for each volume claim template, as in the actual
   * pods.
   */
  private static JsonObject withClaims(JsonObject template, Part spec) {
    List<Part> claims = spec.parts("volumeClaimTemplates");
    if (claims.isEmpty()) {
      return template;
    }
    JsonObject pod = template.deepCopy();
    JsonArray volumes = pod.ensureObject("spec").ensureList("volumes");
    for (Part claim : claims) {
      String name = claim.part("metadata").text("name");
      volumes.removeIf(
          each -> each instanceof JsonObject volume && volume.string("name", "").equals(name));
      volumes.append(
          JsonObject.of("name", name, "persistentVolumeClaim", JsonObject.of("claimName", name)));
    }
    return pod;
  }

  private static void statefulStrategy(Part spec) {
    Part strategy = spec.part("updateStrategy");
    Part rolling = strategy.part("rollingUpdate");
    switch (strategy.text("type")) {
      case "" -> spec.required("updateStrategy", "");
      case "OnDelete" -> {
        if (strategy.has("rollingUpdate")) {
          strategy.invalid(
              "rollingUpdate", rolling.fields(), "only allowed for updateStrategy 'RollingUpdate'");
        }
      }
      case "RollingUpdate" -> {
        rolling.notNegative("partition");
        if (rolling.has("maxUnavailable")) {
          share(rolling, "maxUnavailable");
          if (amount(rolling, "maxUnavailable") == 0) {
            rolling.invalid("maxUnavailable", rolling.value("maxUnavailable"), "cannot be 0");
          }
          notMoreThanAll(rolling, "maxUnavailable");
        }
      }
      default ->
          spec.invalid(
              "updateStrategy", strategy.fields(), "must be 'RollingUpdate' or 'OnDelete'");
    }
  }

  private static boolean changedOtherwise(JsonObject spec, JsonObject old) {
    return !fixed(spec).equals(fixed(old));
  }

  private static JsonObject fixed(JsonObject spec) {
    JsonObject fixed = new JsonObject(spec.size());
    spec.forEach((key, value) -> {
      if (!STATEFUL_CHANGEABLE.contains(key)) {
        fixed.append(key, value);
      }
    });
    return fixed;
  }

  /** Validates the selector and returns whether it can be parsed. */
  private static boolean selector(Part spec, String kind, String unclear) {
    JsonObject tree = spec.fields().object("selector");
    if (tree == null) {
      spec.required("selector", "");
    } else {
      LabelRules.selector(spec, "selector");
      if (LabelRules.isEmpty(tree)) {
        spec.invalid("selector", tree, "empty selector is invalid for " + kind);
      }
    }
    LabelSelector selector = parsed(spec);
    if (selector == null) {
      spec.invalid("selector", tree, unclear);
      return false;
    }
    if (tree == null || !selector.isEverything()) {
      fits(spec, selector);
    }
    return true;
  }

  /**
   * Returns the parsed selector, one that matches nothing if it is absent, or null if it is
   * invalid.
   */
  private static @Nullable LabelSelector parsed(Part spec) {
    JsonObject tree = spec.fields().object("selector");
    try {
      return tree == null ? LabelSelector.NOTHING : LabelSelector.of(tree);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  static void fits(Part spec, LabelSelector selector) {
    JsonObject labels = spec.part("template").part("metadata").fields().object("labels");
    if (!selector.matches(labels)) {
      spec.invalid(
          "template.metadata.labels", labels, "`selector` does not match template `labels`");
    }
  }

  private static void selectorStays(Part spec, @Nullable JsonObject old) {
    if (old != null) {
      spec.same("selector", Validation.part(old, "spec"));
    }
  }

  /** Checks that a field is a non-negative integer or percentage. */
  static void share(Part part, String name) {
    if (part.value(name) instanceof String text) {
      part.named(name, text, Names.percent(text));
    } else {
      part.notNegative(name);
    }
  }

  private static long amount(Part part, String name) {
    Integer percent = IntOrPercent.percent(part.value(name));
    return percent == null ? part.number(name, 0) : percent;
  }

  static void notMoreThanAll(Part part, String name) {
    Integer percent = IntOrPercent.percent(part.value(name));
    if (percent != null && percent > 100) {
      part.invalid(name, part.value(name), "must not be greater than 100%");
    }
  }
}
