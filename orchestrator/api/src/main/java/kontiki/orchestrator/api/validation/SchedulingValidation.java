package kontiki.orchestrator.api.validation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.value.Names;

/**
 * Validates a pod's affinity, tolerations, topology spread constraints and scheduling gates.
 * Stateless.
 */
final class SchedulingValidation {
  static final List<String> EFFECTS = List.of("NoSchedule", "PreferNoSchedule", "NoExecute");
  private static final int WEIGHT_MAX = 100;
  private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
  private static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

  private SchedulingValidation() {}

  static void affinity(ValidatedObjectView spec) {
    if (!spec.has("affinity")) {
      return;
    }
    ValidatedObjectView affinity = spec.child("affinity");
    ValidatedObjectView nodes = affinity.child("nodeAffinity");
    nodes.ifSet(REQUIRED, SchedulingValidation::nodeSelector);
    for (ValidatedObjectView preference : nodes.children(PREFERRED)) {
      weight(preference);
      term(preference.child("preference"), false);
    }
    for (String kind : List.of("podAffinity", "podAntiAffinity")) {
      ValidatedObjectView pods = affinity.child(kind);
      pods.children(REQUIRED).forEach(SchedulingValidation::podTerm);
      for (ValidatedObjectView preference : pods.children(PREFERRED)) {
        weight(preference);
        podTerm(preference.child("podAffinityTerm"));
      }
    }
  }

  private static void weight(ValidatedObjectView preference) {
    long weight = preference.number("weight", 0);
    if (weight < 1 || weight > WEIGHT_MAX) {
      preference.invalid("weight", weight, "must be in the range 1-" + WEIGHT_MAX);
    }
  }

  /** Validates a node selector, which must have at least one term. */
  static void nodeSelector(ValidatedObjectView selector) {
    List<ValidatedObjectView> terms =
        selector.requireChildren("nodeSelectorTerms", "must have at least one node selector term");
    terms.forEach(term -> term(term, true));
  }

  /**
   * @param strict whether the values must be valid label values
   */
  private static void term(ValidatedObjectView term, boolean strict) {
    for (ValidatedObjectView expression : term.children("matchExpressions")) {
      String operator = expression.string("operator");
      if (!operator.equals("Gt") && !operator.equals("Lt")) {
        LabelValidation.operator(expression);
      } else if (expression.strings("values").size() != 1) {
        expression.required(
            "values", "must be specified single value when `operator` is 'Lt' or 'Gt'");
      }
      LabelValidation.key(expression, "key");
      if (strict) {
        LabelValidation.values(expression);
      }
    }
    for (ValidatedObjectView field : term.children("matchFields")) {
      nodeField(field);
    }
  }

  private static void nodeField(ValidatedObjectView field) {
    List<String> values = field.strings("values");
    if (!List.of("In", "NotIn").contains(field.string("operator"))) {
      field.invalid("operator", field.string("operator"), "not a valid selector operator");
    } else if (values.size() != 1) {
      field.required(
          "values",
          "must be only one value when `operator` is 'In' or 'NotIn' for node field" + " selector");
    }
    if (!field.string("key").equals("metadata.name")) {
      field.invalid("key", field.string("key"), "not a valid field selector key");
      return;
    }
    field.checkEachFormat("values", Names::dnsSubdomain);
  }

  private static void podTerm(ValidatedObjectView term) {
    LabelValidation.selector(term, "labelSelector");
    LabelValidation.selector(term, "namespaceSelector");
    for (String namespace : term.strings("namespaces")) {
      term.addInvalid("namespace", namespace, Names.dnsLabel(namespace));
    }
    labelKeys(term);
    term.requireNonEmpty("topologyKey", "can not be empty");
    LabelValidation.key(term, "topologyKey");
  }

  /** Validates matchLabelKeys and mismatchLabelKeys, whose values come from the pod's labels. */
  private static void labelKeys(ValidatedObjectView term) {
    List<String> matchKeys = term.strings("matchLabelKeys");
    List<String> mismatchKeys = term.strings("mismatchLabelKeys");
    for (String name : List.of("matchLabelKeys", "mismatchLabelKeys")) {
      List<String> keys = term.strings(name);
      if (!keys.isEmpty() && !term.has("labelSelector")) {
        term.forbidden(name, "must not be specified when labelSelector is not set");
        continue;
      }
      term.checkEachFormat(name, Names::qualifiedName);
    }
    checkKeysNotInSelector(term, matchKeys);
    for (int i = 0; i < matchKeys.size(); i++) {
      if (mismatchKeys.contains(matchKeys.get(i))) {
        term.invalid(
            "matchLabelKeys[" + i + "]",
            matchKeys.get(i),
            "exists in both matchLabelKeys and mismatchLabelKeys");
      }
    }
  }

  /** A key may be in the selector once, because the API server adds it when it creates a pod. */
  private static void checkKeysNotInSelector(ValidatedObjectView term, List<String> matchKeys) {
    if (matchKeys.isEmpty()) {
      return;
    }
    Map<String, Integer> indexes = new HashMap<>();
    for (int i = 0; i < matchKeys.size(); i++) {
      indexes.put(matchKeys.get(i), i);
    }
    ValidatedObjectView selector = term.child("labelSelector");
    Set<String> seen = new HashSet<>(selector.child("matchLabels").fields().keys());
    for (ValidatedObjectView expression : selector.children("matchExpressions")) {
      String key = expression.string("key");
      if (!seen.add(key) && indexes.containsKey(key)) {
        term.invalid(
            "[" + indexes.get(key) + "]", key, "exists in both matchLabelKeys and labelSelector");
      }
    }
  }

  static void gates(ValidatedObjectView spec) {
    Set<String> seen = new HashSet<>();
    int index = 0;
    for (ValidatedObjectView gate : spec.children("schedulingGates")) {
      String at = "schedulingGates[" + index++ + "]";
      String name = gate.string("name");
      spec.addInvalid(at, name, Names.qualifiedName(name));
      if (!seen.add(name)) {
        spec.duplicate(at, name);
      }
    }
  }

  static void topologySpreadConstraints(ValidatedObjectView spec) {
    List<ValidatedObjectView> constraints = spec.children("topologySpreadConstraints");
    Map<String, Integer> remaining = new HashMap<>();
    constraints.forEach(constraint -> remaining.merge(pair(constraint), 1, Integer::sum));
    for (ValidatedObjectView constraint : constraints) {
      if (constraint.number("maxSkew", 0) <= 0) {
        constraint.invalid("maxSkew", constraint.number("maxSkew", 0), "must be greater than zero");
      }
      constraint.requireNonEmpty("topologyKey", "can not be empty");
      String action = constraint.string("whenUnsatisfiable");
      constraint.requireSupported("whenUnsatisfiable", List.of("DoNotSchedule", "ScheduleAnyway"));
      if (remaining.merge(pair(constraint), -1, Integer::sum) > 0) {
        constraint.duplicate("{topologyKey, whenUnsatisfiable}", pair(constraint));
      }
      constraint.positive("minDomains");
      if (constraint.has("minDomains") && !action.equals("DoNotSchedule")) {
        constraint.invalid(
            "minDomains",
            "can only use minDomains if whenUnsatisfiable=DoNotSchedule, not " + action);
      }
      constraint.oneOf("nodeAffinityPolicy", List.of("Honor", "Ignore"));
      constraint.oneOf("nodeTaintsPolicy", List.of("Honor", "Ignore"));
      labelKeys(constraint);
      LabelValidation.selector(constraint, "labelSelector");
    }
  }

  private static String pair(ValidatedObjectView constraint) {
    return "{%s, %s}"
        .formatted(constraint.string("topologyKey"), constraint.string("whenUnsatisfiable"));
  }

  static void tolerations(ValidatedObjectView spec) {
    for (ValidatedObjectView toleration : spec.children("tolerations")) {
      String operator = toleration.string("operator");
      String value = toleration.string("value");
      if (!toleration.string("key").isEmpty()) {
        LabelValidation.key(toleration, "key");
      } else if (!operator.equals("Exists")) {
        toleration.invalid(
            "operator",
            operator,
            "operator must be Exists when `key` is empty, which means \"match all values and all"
                + " keys\"");
      }
      if (toleration.has("tolerationSeconds") && !toleration.string("effect").equals("NoExecute")) {
        toleration.invalid(
            "effect",
            toleration.string("effect"),
            "effect must be 'NoExecute' when `tolerationSeconds` is set");
      }
      switch (operator) {
        case "", "Equal" -> {
          List<String> errors = Names.labelValue(value);
          if (!errors.isEmpty()) {
            toleration.invalid("operator", value, String.join(";", errors));
          }
        }
        case "Exists" -> {
          if (!value.isEmpty()) {
            toleration.invalid(
                "operator", value, "value must be empty when `operator` is 'Exists'");
          }
        }
        default -> toleration.oneOf("operator", List.of("Equal", "Exists"));
      }
      if (!toleration.string("effect").isEmpty()) {
        toleration.oneOf("effect", EFFECTS);
      }
    }
  }
}
