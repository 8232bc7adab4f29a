package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.internal.JsonFields;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Validates ResourceQuotas and LimitRanges. Stateless. */
final class QuotaAndLimitRangeValidation {
  private static final List<String> SCOPES =
      List.of(
          "Terminating",
          "NotTerminating",
          "BestEffort",
          "NotBestEffort",
          "PriorityClass",
          "VolumeAttributesClass",
          "CrossNamespacePodAffinity");
  private static final Set<String> EXISTS_ONLY_SCOPES =
      Set.of(
          "Terminating",
          "NotTerminating",
          "BestEffort",
          "NotBestEffort",
          "CrossNamespacePodAffinity");

  private QuotaAndLimitRangeValidation() {}

  static void quota(ValidatedObjectView quota, @Nullable JsonObject old) {
    ValidatedObjectView spec = quota.child("spec");
    spec.child("hard")
        .fields()
        .forEach((name, amount) -> {
          String at = "hard[" + name + "]";
          if (ResourceRequirementsValidation.checkResourceName(spec, at, name)
              && name.equals("storage")) {
            spec.invalid(at, name, "must be a standard resource for quota");
          }
          ResourceRequirementsValidation.amount(spec, at, name, amount);
        });
    List<String> scopes = spec.strings("scopes");
    for (String scope : scopes) {
      if (!SCOPES.contains(scope)) {
        spec.invalid("scopes", scopes, "unsupported scope");
      }
    }
    conflicts(spec, "scopes", new HashSet<>(scopes));
    scopeSelector(spec);
    if (old != null) {
      Set<String> before = new HashSet<>(JsonFields.objectOrEmpty(old, "spec").strings("scopes"));
      if (!before.equals(new HashSet<>(scopes))) {
        spec.invalid("scopes", scopes, ValidatedObjectView.IMMUTABLE);
      }
    }
  }

  private static void conflicts(ValidatedObjectView spec, String at, Set<String> scopes) {
    if (scopes.containsAll(Set.of("BestEffort", "NotBestEffort"))
        || scopes.containsAll(Set.of("Terminating", "NotTerminating"))) {
      spec.invalid(at, spec.value("scopes"), "conflicting scopes");
    }
  }

  /** Kubernetes omits the expression index from these field paths. */
  private static void scopeSelector(ValidatedObjectView spec) {
    ValidatedObjectView selector = spec.child("scopeSelector");
    Set<String> scopes = new HashSet<>();
    for (ValidatedObjectView expression : selector.children("matchExpressions")) {
      String scope = expression.string("scopeName");
      String operator = expression.string("operator");
      List<String> values = expression.strings("values");
      scopes.add(scope);
      if (!SCOPES.contains(scope)) {
        selector.invalid("matchExpressions.scopeName", scope, "unsupported scope");
      }
      if (EXISTS_ONLY_SCOPES.contains(scope) && !operator.equals("Exists")) {
        selector.invalid(
            "matchExpressions.operator",
            operator,
            "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating,"
                + " ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort,"
                + " ResourceQuotaScopeNotBestEffort or"
                + " ResourceQuotaScopeCrossNamespacePodAffinity");
      }
      switch (operator) {
        case "In", "NotIn" -> {
          if (values.isEmpty()) {
            selector.required(
                "matchExpressions.values",
                "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector");
          }
        }
        case "Exists", "DoesNotExist" -> {
          if (!values.isEmpty()) {
            selector.invalid(
                "matchExpressions.values",
                values,
                "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector");
          }
        }
        default ->
            selector.invalid(
                "matchExpressions.operator", operator, "not a valid selector operator");
      }
    }
    conflicts(spec, "scopeSelector.matchExpressions", scopes);
  }

  static void limitRange(ValidatedObjectView range, @Nullable JsonObject old) {
    List<ValidatedObjectView> limits = range.child("spec").children("limits");
    for (ValidatedObjectView item : limits) {
      String type = item.string("type");
      List<String> errors = Names.qualifiedName(type);
      item.addInvalid("type", type, errors);
      boolean known = List.of("Pod", "Container", "PersistentVolumeClaim").contains(type);
      if (errors.isEmpty() && type.indexOf('/') < 0 && !known) {
        item.invalid("type", type, "must be a standard limit type or fully qualified");
      }
      resourceNames(item, type);
      if (type.equals("PersistentVolumeClaim")
          && !item.child("min").has("storage")
          && !item.child("max").has("storage")) {
        item.required(
            "limits",
            "either minimum or maximum storage value is required, but neither was provided");
      }
      checkOrdering(item);
    }
    ValidatedObjectView.checkUnique(limits, "type");
  }

  private static void resourceNames(ValidatedObjectView item, String type) {
    boolean isPodOrContainer = type.equals("Pod") || type.equals("Container");
    for (String list : List.of("max", "min", "default", "defaultRequest", "maxLimitRequestRatio")) {
      if (type.equals("Pod") && list.startsWith("default")) {
        item.forbidIfSet(list, "may not be specified when `type` is 'Pod'");
        continue;
      }
      for (String name : item.child(list).fields().keys()) {
        String at = list + "[" + name + "]";
        if (isPodOrContainer) {
          ResourceRequirementsValidation.containerResource(item, at, name);
        } else {
          ResourceRequirementsValidation.checkResourceName(item, at, name);
        }
      }
    }
  }

  private static void checkOrdering(ValidatedObjectView item) {
    checkNotGreater(item, "min", "max", "min", "min value %s is greater than max value %s");
    checkNotGreater(
        item,
        "min",
        "defaultRequest",
        "defaultRequest",
        "min value %s is greater than default request value %s");
    checkNotGreater(
        item,
        "defaultRequest",
        "max",
        "defaultRequest",
        "default request value %s is greater than max value %s");
    checkNotGreater(
        item,
        "defaultRequest",
        "default",
        "defaultRequest",
        "default request value %s is greater than default limit value %s");
    checkNotGreater(
        item, "min", "default", "default", "min value %s is greater than default value %s");
    checkNotGreater(
        item, "default", "max", "default", "default value %s is greater than max value %s");
    item.child("maxLimitRequestRatio")
        .fields()
        .forEach((name, ratio) -> {
          if (ratio != null && Quantity.ofTree(ratio).compareTo(Quantity.of(1)) < 0) {
            item.invalid(
                "maxLimitRequestRatio[" + name + "]", ratio, "ratio " + ratio + " is less than 1");
          }
        });
  }

  /**
   * Checks that no quantity in {@code low} exceeds its counterpart in {@code high}.
   *
   * @param reportedField the field on which to report the error
   */
  private static void checkNotGreater(
      ValidatedObjectView item,
      String low,
      String high,
      String reportedField,
      String messageFormat) {
    JsonObject upperBounds = item.child(high).fields();
    item.child(low)
        .fields()
        .forEach((name, lower) -> {
          Object upper = upperBounds.get(name);
          if (lower != null
              && upper != null
              && Quantity.ofTree(lower).compareTo(Quantity.ofTree(upper)) > 0) {
            // For an invalid default, Kubernetes reports the other value.
            boolean reportLower = reportedField.equals(low) != reportedField.equals("default");
            item.invalid(
                reportedField + "[" + name + "]",
                reportLower ? lower : upper,
                messageFormat.formatted(lower, upper));
          }
        });
  }
}
