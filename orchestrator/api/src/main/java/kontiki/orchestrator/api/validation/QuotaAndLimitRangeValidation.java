package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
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

  private static final Set<String> COMPUTE_RESOURCES =
      Set.of("cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory");
  private static final Set<String> PVC_RESOURCES =
      Set.of("persistentvolumeclaims", "requests.storage");
  private static final Set<String> OTHER_RESOURCES =
      Set.of(
          "pods",
          "ephemeral-storage",
          "requests.ephemeral-storage",
          "limits.ephemeral-storage",
          "resourcequotas",
          "services",
          "services.nodeports",
          "services.loadbalancers",
          "replicationcontrollers",
          "secrets",
          "configmaps");

  private QuotaAndLimitRangeValidation() {}

  static void quota(ValidatedObjectView quota, @Nullable JsonObject old) {
    ValidatedObjectView spec = quota.child("spec");
    amounts(spec, "hard");
    List<String> scopes = spec.strings("scopes");
    for (String scope : scopes) {
      if (!SCOPES.contains(scope)) {
        spec.invalid("scopes", scopes, "unsupported scope");
      }
      if (!tracksAll(scope, spec)) {
        spec.invalid("scopes", scopes, "unsupported scope applied to resource");
      }
    }
    conflicts(spec, "scopes", new HashSet<>(scopes));
    scopeSelector(spec);
    if (old != null) {
      Set<String> before = new HashSet<>(old.objectOrEmpty("spec").strings("scopes"));
      if (!before.equals(new HashSet<>(scopes))) {
        spec.invalid("scopes", scopes, ValidatedObjectView.IMMUTABLE);
      }
    }
  }

  static void quotaStatus(ValidatedObjectView quota, @Nullable JsonObject old) {
    amounts(quota.child("status"), "hard");
    amounts(quota.child("status"), "used");
  }

  private static void amounts(ValidatedObjectView parent, String list) {
    parent
        .child(list)
        .fields()
        .forEach((name, amount) -> {
          String at = list + "[" + name + "]";
          ResourceRequirementsValidation.checkResourceName(parent, at, name);
          if (!name.contains("/") && !isStandard(name)) {
            parent.invalid(at, name, "must be a standard resource for quota");
          }
          ResourceRequirementsValidation.amount(parent, at, name, amount);
        });
  }

  private static boolean isStandard(String name) {
    return COMPUTE_RESOURCES.contains(name)
        || PVC_RESOURCES.contains(name)
        || OTHER_RESOURCES.contains(name)
        || name.startsWith("hugepages-")
        || name.startsWith("requests.hugepages-");
  }

  /** Returns whether a scope applies to all the standard resources that the quota limits. */
  private static boolean tracksAll(String scope, ValidatedObjectView spec) {
    Predicate<String> tracks =
        switch (scope) {
          case "BestEffort" -> "pods"::equals;
          case "VolumeAttributesClass" -> PVC_RESOURCES::contains;
          default -> name -> name.equals("pods") || COMPUTE_RESOURCES.contains(name);
        };
    return !SCOPES.contains(scope)
        || spec.child("hard").fields().keys().stream()
            .filter(QuotaAndLimitRangeValidation::isStandard)
            .allMatch(tracks);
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
      if (!tracksAll(scope, spec)) {
        selector.invalid(
            "matchExpressions", selector.fields(), "unsupported scope applied to resource");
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
      checkRatios(item);
      checkNoOvercommit(item);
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
  }

  private static void checkRatios(ValidatedObjectView item) {
    item.child("maxLimitRequestRatio")
        .fields()
        .forEach((name, value) -> {
          if (value == null) {
            return;
          }
          String at = "maxLimitRequestRatio[" + name + "]";
          Quantity ratio = Quantity.ofTree(value);
          if (ratio.compareTo(Quantity.of(1)) < 0) {
            item.invalid(at, value, "ratio " + value + " is less than 1");
          }
          Object min = item.child("min").value(name);
          Object max = item.child("max").value(name);
          if (min != null && max != null) {
            double highest = (double) Quantity.ofTree(max).milli() / Quantity.ofTree(min).milli();
            if (ratio.milli() / 1_000.0 > highest) {
              item.invalid(
                  at,
                  value,
                  String.format(
                      Locale.ROOT, "ratio %s is greater than max/min = %f", value, highest));
            }
          }
        });
  }

  /** The request of huge pages or of an extended resource must equal its limit. */
  private static void checkNoOvercommit(ValidatedObjectView item) {
    item.child("defaultRequest")
        .fields()
        .forEach((name, request) -> {
          Object limit = item.child("default").value(name);
          boolean isFixed =
              name.startsWith("hugepages-")
                  || name.contains("/") && !name.contains("kubernetes.io/");
          if (isFixed
              && limit != null
              && request != null
              && Quantity.ofTree(limit).compareTo(Quantity.ofTree(request)) != 0) {
            item.invalid(
                "defaultRequest[" + name + "]",
                request,
                "default value %s must equal to defaultRequest value %s in %s"
                    .formatted(limit, request, name));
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
