package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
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
  private static final Set<String> STATEFUL_SET_MUTABLE_FIELDS =
      Set.of(
          "replicas",
          "ordinals",
          "template",
          "updateStrategy",
          "revisionHistoryLimit",
          "persistentVolumeClaimRetentionPolicy",
          "minReadySeconds");

  private static final Pattern INTEGER = Pattern.compile("[-+]?[0-9]{1,18}");

  private WorkloadValidation() {}

  static void replicationController(ValidatedObjectView object, @Nullable JsonObject old) {
    ValidatedObjectView spec = object.child("spec");
    spec.notNegative("minReadySeconds");
    JsonObject selector = spec.child("selector").fields();
    if (selector.isEmpty()) {
      spec.required("selector", "");
    }
    spec.notNegative("replicas");
    if (!spec.has("template")) {
      spec.required("template", "");
      return;
    }
    if (!selector.isEmpty()) {
      checkSelectorMatchesTemplate(spec, LabelSelector.ofMap(selector));
    }
    PodValidation.template(spec.child("template"));
    PodValidation.checkLongRunningTemplate(spec.child("template"), "ReplicationController");
  }

  static void replicaSet(ValidatedObjectView object, @Nullable JsonObject old) {
    ValidatedObjectView spec = object.child("spec");
    spec.notNegative("replicas", "minReadySeconds");
    if (selector(spec, "deployment", "invalid label selector")) {
      PodValidation.template(spec.child("template"));
      PodValidation.checkLongRunningTemplate(spec.child("template"), "ReplicaSet");
    }
    checkSelectorImmutable(spec, old);
  }

  static void deployment(ValidatedObjectView object, @Nullable JsonObject old) {
    ValidatedObjectView spec = object.child("spec");
    spec.notNegative("replicas");
    if (selector(spec, "deployment", "invalid label selector")) {
      PodValidation.template(spec.child("template"));
      PodValidation.checkLongRunningTemplate(spec.child("template"), "ReplicaSet");
    }
    ValidatedObjectView strategy = spec.child("strategy");
    ValidatedObjectView rolling = strategy.child("rollingUpdate");
    switch (strategy.string("type")) {
      case "Recreate" -> {
        strategy.forbidIfSet(
            "rollingUpdate", "may not be specified when strategy `type` is 'Recreate'");
      }
      case "RollingUpdate" -> {
        checkIntOrPercent(rolling, "maxUnavailable");
        checkIntOrPercent(rolling, "maxSurge");
        if (intOrPercentValue(rolling, "maxUnavailable") == 0
            && intOrPercentValue(rolling, "maxSurge") == 0) {
          rolling.invalid("maxUnavailable", "may not be 0 when `maxSurge` is 0");
        }
        checkAtMost100Percent(rolling, "maxUnavailable");
      }
      default ->
          spec.unsupported("strategy", strategy.fields(), List.of("Recreate", "RollingUpdate"));
    }
    spec.notNegative("minReadySeconds", "revisionHistoryLimit", "progressDeadlineSeconds");
    Long deadline = spec.number("progressDeadlineSeconds");
    if (deadline != null && deadline <= spec.number("minReadySeconds", 0)) {
      spec.invalid("progressDeadlineSeconds", deadline, "must be greater than minReadySeconds");
    }
    checkSelectorImmutable(spec, old);
  }

  static void daemonSet(ValidatedObjectView object, @Nullable JsonObject old) {
    ValidatedObjectView spec = object.child("spec");
    LabelSelector selector = checkedSelector(spec);
    if (selector != null) {
      checkSelectorMatchesTemplate(spec, selector);
    }
    if (spec.has("selector") && LabelValidation.isEmpty(spec.fields().object("selector"))) {
      spec.invalid("selector", "empty selector is invalid for daemonset");
    }
    PodValidation.template(spec.child("template"));
    PodValidation.checkLongRunningTemplate(spec.child("template"), "DaemonSet");
    spec.notNegative("minReadySeconds");
    ValidatedObjectView strategy = spec.child("updateStrategy");
    switch (strategy.string("type")) {
      case "OnDelete" -> {
        // OnDelete has no parameters.
      }
      case "RollingUpdate" -> daemonSetRollingUpdate(strategy);
      default ->
          spec.unsupported(
              "updateStrategy", strategy.fields(), List.of("RollingUpdate", "OnDelete"));
    }
    spec.notNegative("revisionHistoryLimit");
    checkSelectorImmutable(spec, old);
  }

  private static void daemonSetRollingUpdate(ValidatedObjectView strategy) {
    if (!strategy.has("rollingUpdate")) {
      strategy.required("rollingUpdate", "");
      return;
    }
    ValidatedObjectView rolling = strategy.child("rollingUpdate");
    for (String name : List.of("maxUnavailable", "maxSurge")) {
      checkIntOrPercent(rolling, name);
    }
    for (String name : List.of("maxUnavailable", "maxSurge")) {
      checkAtMost100Percent(rolling, name);
    }
    boolean surges = intOrPercentValue(rolling, "maxSurge") != 0;
    boolean allowsUnavailable = intOrPercentValue(rolling, "maxUnavailable") != 0;
    if (surges && allowsUnavailable) {
      rolling.invalid("maxSurge", "may not be set when maxUnavailable is non-zero");
    } else if (!surges && !allowsUnavailable) {
      rolling.required("maxUnavailable", "cannot be 0 when maxSurge is 0");
    }
  }

  static void statefulSet(ValidatedObjectView object, @Nullable JsonObject old) {
    ValidatedObjectView spec = object.child("spec");
    String order = spec.string("podManagementPolicy");
    if (order.isEmpty()) {
      spec.required("podManagementPolicy", "");
    } else if (!order.equals("OrderedReady") && !order.equals("Parallel")) {
      spec.invalid("podManagementPolicy", order, "must be 'OrderedReady' or 'Parallel'");
    }
    statefulStrategy(spec);
    ValidatedObjectView retention = spec.child("persistentVolumeClaimRetentionPolicy");
    retention.oneOf("whenDeleted", List.of("Retain", "Delete"));
    retention.oneOf("whenScaled", List.of("Retain", "Delete"));
    if (old == null) {
      spec.children("volumeClaimTemplates")
          .forEach(claim -> PvcValidation.spec(claim.child("spec")));
    }
    spec.notNegative("replicas", "minReadySeconds");
    spec.child("ordinals").notNegative("start");
    if (old == null) {
      spec.checkFormat("serviceName", Names::dnsLabel);
    }
    if (selector(spec, "statefulset", "")) {
      ValidatedObjectView template = spec.child("template");
      PodValidation.template(template.withFields(withClaims(template.fields(), spec)));
    }
    PodValidation.checkLongRunningTemplate(spec.child("template"), "StatefulSet");
    if (old != null && immutableFieldsChanged(spec.fields(), old.objectOrEmpty("spec"))) {
      object.forbidden(
          "spec",
          "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template',"
              + " 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy'"
              + " and 'minReadySeconds' are forbidden");
    }
  }

  /** Returns the pod template with a volume for each volume claim template, as in actual pods. */
  private static JsonObject withClaims(JsonObject template, ValidatedObjectView spec) {
    List<ValidatedObjectView> claims = spec.children("volumeClaimTemplates");
    if (claims.isEmpty()) {
      return template;
    }
    JsonObject pod = template.deepCopy();
    JsonArray volumes = pod.ensureObject("spec").ensureList("volumes");
    for (ValidatedObjectView claim : claims) {
      String name = claim.child("metadata").string("name");
      volumes.removeIf(
          each -> each instanceof JsonObject volume && volume.string("name", "").equals(name));
      volumes.append(
          JsonObject.of("name", name, "persistentVolumeClaim", JsonObject.of("claimName", name)));
    }
    return pod;
  }

  private static void statefulStrategy(ValidatedObjectView spec) {
    ValidatedObjectView strategy = spec.child("updateStrategy");
    ValidatedObjectView rolling = strategy.child("rollingUpdate");
    switch (strategy.string("type")) {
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
          checkIntOrPercent(rolling, "maxUnavailable");
          if (intOrPercentValue(rolling, "maxUnavailable") == 0) {
            rolling.invalid("maxUnavailable", "cannot be 0");
          }
          checkAtMost100Percent(rolling, "maxUnavailable");
        }
      }
      default ->
          spec.invalid(
              "updateStrategy", strategy.fields(), "must be 'RollingUpdate' or 'OnDelete'");
    }
  }

  private static boolean immutableFieldsChanged(JsonObject spec, JsonObject old) {
    return !immutableFields(spec).equals(immutableFields(old));
  }

  private static JsonObject immutableFields(JsonObject spec) {
    JsonObject immutable = new JsonObject(spec.size());
    spec.forEach((key, value) -> {
      if (!STATEFUL_SET_MUTABLE_FIELDS.contains(key)) {
        immutable.append(key, value);
      }
    });
    return immutable;
  }

  /** Validates the selector and returns whether it can be parsed. */
  private static boolean selector(ValidatedObjectView spec, String kind, String parseErrorDetail) {
    JsonObject tree = spec.fields().object("selector");
    LabelSelector selector = checkedSelector(spec);
    if (tree == null) {
      spec.required("selector", "");
    } else if (LabelValidation.isEmpty(tree)) {
      spec.invalid("selector", tree, "empty selector is invalid for " + kind);
    }
    if (selector == null) {
      spec.invalid("selector", tree, parseErrorDetail);
      return false;
    }
    if (tree == null || !selector.isEverything()) {
      checkSelectorMatchesTemplate(spec, selector);
    }
    return true;
  }

  /** Validates and returns the selector, which matches nothing if absent. Null if it is invalid. */
  static @Nullable LabelSelector checkedSelector(ValidatedObjectView spec) {
    int before = spec.errors().size();
    LabelValidation.selector(spec, "selector");
    return spec.errors().size() == before
        ? LabelSelector.of(spec.fields().object("selector"))
        : null;
  }

  static void checkSelectorMatchesTemplate(ValidatedObjectView spec, LabelSelector selector) {
    JsonObject labels = spec.child("template").child("metadata").fields().object("labels");
    if (!selector.matches(labels)) {
      spec.invalid(
          "template.metadata.labels", labels, "`selector` does not match template `labels`");
    }
  }

  private static void checkSelectorImmutable(ValidatedObjectView spec, @Nullable JsonObject old) {
    if (old != null) {
      spec.checkImmutable("selector", old.objectOrEmpty("spec"));
    }
  }

  /** Checks that a field is a non-negative integer or percentage. */
  static void checkIntOrPercent(ValidatedObjectView part, String name) {
    if (part.value(name) instanceof String text) {
      part.addInvalid(name, text, Names.percent(text));
    } else {
      part.notNegative(name);
    }
  }

  private static long intOrPercentValue(ValidatedObjectView part, String name) {
    Integer percent = IntOrPercent.percent(part.value(name));
    if (percent != null) {
      return percent;
    }
    return part.value(name) instanceof String text && INTEGER.matcher(text).matches()
        ? Long.parseLong(text)
        : part.number(name, 0);
  }

  static void checkAtMost100Percent(ValidatedObjectView part, String name) {
    Integer percent = IntOrPercent.percent(part.value(name));
    if (percent != null && percent > 100) {
      part.invalid(name, "must not be greater than 100%");
    }
  }
}
