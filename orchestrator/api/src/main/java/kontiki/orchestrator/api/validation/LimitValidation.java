package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Validates ResourceQuotas and LimitRanges. Stateless. */
final class LimitValidation {
  private static final List<String> SCOPES =
      List.of(
          "Terminating",
          "NotTerminating",
          "BestEffort",
          "NotBestEffort",
          "PriorityClass",
          "VolumeAttributesClass",
          "CrossNamespacePodAffinity");
  private static final Set<String> EXISTING_ONLY =
      Set.of(
          "Terminating",
          "NotTerminating",
          "BestEffort",
          "NotBestEffort",
          "CrossNamespacePodAffinity");

  private LimitValidation() {}

  static void quota(Part quota, @Nullable JsonObject old) {
    Part spec = quota.part("spec");
    spec.part("hard")
        .fields()
        .forEach((name, amount) -> {
          String at = "hard[" + name + "]";
          if (ResourceValidation.standard(spec, at, name) && name.equals("storage")) {
            spec.invalid(at, name, "must be a standard resource for quota");
          }
          ResourceValidation.amount(spec, at, name, amount);
        });
    List<String> scopes = spec.texts("scopes");
    for (String scope : scopes) {
      if (!SCOPES.contains(scope)) {
        spec.invalid("scopes", scopes, "unsupported scope");
      }
    }
    conflicts(spec, "scopes", new HashSet<>(scopes));
    scopeSelector(spec);
    if (old != null) {
      Set<String> before = new HashSet<>(Validation.part(old, "spec").strings("scopes"));
      if (!before.equals(new HashSet<>(scopes))) {
        spec.invalid("scopes", scopes, Part.IMMUTABLE);
      }
    }
  }

  private static void conflicts(Part spec, String at, Set<String> scopes) {
    if (scopes.containsAll(Set.of("BestEffort", "NotBestEffort"))
        || scopes.containsAll(Set.of("Terminating", "NotTerminating"))) {
      spec.invalid(at, spec.value("scopes"), "conflicting scopes");
    }
  }

  /** Kubernetes omits the expression index from these field paths. */
  private static void scopeSelector(Part spec) {
    Part selector = spec.part("scopeSelector");
    Set<String> scopes = new HashSet<>();
    for (Part expression : selector.parts("matchExpressions")) {
      String scope = expression.text("scopeName");
      String operator = expression.text("operator");
      List<String> values = expression.texts("values");
      scopes.add(scope);
      if (!SCOPES.contains(scope)) {
        selector.invalid("matchExpressions.scopeName", scope, "unsupported scope");
      }
      if (EXISTING_ONLY.contains(scope) && !operator.equals("Exists")) {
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

  static void limitRange(Part range, @Nullable JsonObject old) {
    List<Part> limits = range.part("spec").parts("limits");
    for (Part item : limits) {
      String type = item.text("type");
      List<String> wrong = Names.qualifiedName(type);
      item.named("type", type, wrong);
      boolean known = List.of("Pod", "Container", "PersistentVolumeClaim").contains(type);
      if (wrong.isEmpty() && type.indexOf('/') < 0 && !known) {
        item.invalid("type", type, "must be a standard limit type or fully qualified");
      }
      names(item, type);
      if (type.equals("PersistentVolumeClaim")
          && !item.part("min").has("storage")
          && !item.part("max").has("storage")) {
        item.required(
            "limits",
            "either minimum or maximum storage value is required, but neither was provided");
      }
      order(item);
    }
    Part.distinct(limits, "type");
  }

  private static void names(Part item, String type) {
    boolean ofPods = type.equals("Pod") || type.equals("Container");
    for (String list : List.of("max", "min", "default", "defaultRequest", "maxLimitRequestRatio")) {
      if (type.equals("Pod") && list.startsWith("default")) {
        if (item.has(list)) {
          item.forbidden(list, "may not be specified when `type` is 'Pod'");
        }
        continue;
      }
      for (String name : item.part(list).fields().keys()) {
        String at = list + "[" + name + "]";
        if (ofPods) {
          ResourceValidation.containerResource(item, at, name);
        } else {
          ResourceValidation.standard(item, at, name);
        }
      }
    }
  }

  private static void order(Part item) {
    less(item, "min", "max", "min", "min value %s is greater than max value %s");
    less(
        item,
        "min",
        "defaultRequest",
        "defaultRequest",
        "min value %s is greater than default request value %s");
    less(
        item,
        "defaultRequest",
        "max",
        "defaultRequest",
        "default request value %s is greater than max value %s");
    less(
        item,
        "defaultRequest",
        "default",
        "defaultRequest",
        "default request value %s is greater than default limit value %s");
    less(item, "min", "default", "default", "min value %s is greater than default value %s");
    less(item, "default", "max", "default", "default value %s is greater than max value %s");
    item.part("maxLimitRequestRatio")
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
   * @param named the field on which to report the error
   */
  private static void less(Part item, String low, String high, String named, String words) {
    JsonObject more = item.part(high).fields();
    item.part(low)
        .fields()
        .forEach((name, least) -> {
          Object most = more.get(name);
          if (least != null
              && most != null
              && Quantity.ofTree(least).compareTo(Quantity.ofTree(most)) > 0) {
            // For an invalid default, Kubernetes reports the other value.
            boolean first = named.equals(low) != named.equals("default");
            item.invalid(
                named + "[" + name + "]", first ? least : most, words.formatted(least, most));
          }
        });
  }
}
