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

  static void affinity(Part spec) {
    if (!spec.has("affinity")) {
      return;
    }
    Part affinity = spec.part("affinity");
    Part nodes = affinity.part("nodeAffinity");
    if (nodes.has(REQUIRED)) {
      nodeSelector(nodes.part(REQUIRED));
    }
    for (Part preference : nodes.parts(PREFERRED)) {
      weight(preference);
      term(preference.part("preference"), false);
    }
    for (String kind : List.of("podAffinity", "podAntiAffinity")) {
      Part pods = affinity.part(kind);
      pods.parts(REQUIRED).forEach(SchedulingValidation::podTerm);
      for (Part preference : pods.parts(PREFERRED)) {
        weight(preference);
        podTerm(preference.part("podAffinityTerm"));
      }
    }
  }

  private static void weight(Part preference) {
    long weight = preference.number("weight", 0);
    if (weight < 1 || weight > WEIGHT_MAX) {
      preference.invalid("weight", weight, "must be in the range 1-" + WEIGHT_MAX);
    }
  }

  /** Validates a node selector, which must have at least one term. */
  static void nodeSelector(Part selector) {
    List<Part> terms = selector.parts("nodeSelectorTerms");
    if (terms.isEmpty()) {
      selector.required("nodeSelectorTerms", "must have at least one node selector term");
    }
    terms.forEach(term -> term(term, true));
  }

  /**
   * @param strict whether the values must be valid label values
   */
  private static void term(Part term, boolean strict) {
    for (Part expression : term.parts("matchExpressions")) {
      String operator = expression.text("operator");
      if (!operator.equals("Gt") && !operator.equals("Lt")) {
        LabelRules.operator(expression);
      } else if (expression.texts("values").size() != 1) {
        expression.required(
            "values", "must be specified single value when `operator` is 'Lt' or 'Gt'");
      }
      LabelRules.key(expression, "key");
      if (strict) {
        LabelRules.values(expression);
      }
    }
    for (Part field : term.parts("matchFields")) {
      nodeField(field);
    }
  }

  private static void nodeField(Part field) {
    List<String> values = field.texts("values");
    if (!List.of("In", "NotIn").contains(field.text("operator"))) {
      field.invalid("operator", field.text("operator"), "not a valid selector operator");
    } else if (values.size() != 1) {
      field.required(
          "values",
          "must be only one value when `operator` is 'In' or 'NotIn' for node field" + " selector");
    }
    if (!field.text("key").equals("metadata.name")) {
      field.invalid("key", field.text("key"), "not a valid field selector key");
      return;
    }
    for (int i = 0; i < values.size(); i++) {
      field.named("values[" + i + "]", values.get(i), Names.dnsSubdomain(values.get(i)));
    }
  }

  private static void podTerm(Part term) {
    LabelRules.selector(term, "labelSelector");
    LabelRules.selector(term, "namespaceSelector");
    for (String namespace : term.texts("namespaces")) {
      term.named("namespace", namespace, Names.dnsLabel(namespace));
    }
    labelKeys(term);
    if (term.text("topologyKey").isEmpty()) {
      term.required("topologyKey", "can not be empty");
    }
    LabelRules.key(term, "topologyKey");
  }

  /**
   * Validates matchLabelKeys and mismatchLabelKeys, whose values come from the pod's own labels.
   */
  private static void labelKeys(Part term) {
    List<String> same = term.texts("matchLabelKeys");
    List<String> other = term.texts("mismatchLabelKeys");
    for (String name : List.of("matchLabelKeys", "mismatchLabelKeys")) {
      List<String> keys = term.texts(name);
      if (!keys.isEmpty() && !term.has("labelSelector")) {
        term.forbidden(name, "must not be specified when labelSelector is not set");
        continue;
      }
      for (int i = 0; i < keys.size(); i++) {
        term.named(name + "[" + i + "]", keys.get(i), Names.qualifiedName(keys.get(i)));
      }
    }
    for (int i = 0; i < same.size(); i++) {
      if (other.contains(same.get(i))) {
        term.invalid(
            "matchLabelKeys[" + i + "]",
            same.get(i),
            "exists in both matchLabelKeys and mismatchLabelKeys");
      }
    }
  }

  static void gates(Part spec) {
    Set<String> seen = new HashSet<>();
    int index = 0;
    for (Part gate : spec.parts("schedulingGates")) {
      String at = "schedulingGates[" + index++ + "]";
      String name = gate.text("name");
      spec.named(at, name, Names.qualifiedName(name));
      if (!seen.add(name)) {
        spec.duplicate(at, name);
      }
    }
  }

  static void spreading(Part spec) {
    List<Part> constraints = spec.parts("topologySpreadConstraints");
    Map<String, Integer> left = new HashMap<>();
    constraints.forEach(constraint -> left.merge(pair(constraint), 1, Integer::sum));
    for (Part constraint : constraints) {
      if (constraint.number("maxSkew", 0) <= 0) {
        constraint.invalid("maxSkew", constraint.number("maxSkew", 0), "must be greater than zero");
      }
      if (constraint.text("topologyKey").isEmpty()) {
        constraint.required("topologyKey", "can not be empty");
      }
      String action = constraint.text("whenUnsatisfiable");
      List<String> actions = List.of("DoNotSchedule", "ScheduleAnyway");
      if (!actions.contains(action)) {
        constraint.unsupported("whenUnsatisfiable", action, actions);
      }
      if (left.merge(pair(constraint), -1, Integer::sum) > 0) {
        constraint.duplicate("{topologyKey, whenUnsatisfiable}", pair(constraint));
      }
      constraint.positive("minDomains");
      if (constraint.has("minDomains") && !action.equals("DoNotSchedule")) {
        constraint.invalid(
            "minDomains",
            constraint.value("minDomains"),
            "can only use minDomains if whenUnsatisfiable=DoNotSchedule, not " + action);
      }
      constraint.oneOf("nodeAffinityPolicy", List.of("Honor", "Ignore"));
      constraint.oneOf("nodeTaintsPolicy", List.of("Honor", "Ignore"));
      labelKeys(constraint);
      LabelRules.selector(constraint, "labelSelector");
    }
  }

  private static String pair(Part constraint) {
    return "{" + constraint.text("topologyKey") + ", " + constraint.text("whenUnsatisfiable") + "}";
  }

  static void tolerations(Part spec) {
    for (Part toleration : spec.parts("tolerations")) {
      String operator = toleration.text("operator");
      String value = toleration.text("value");
      if (!toleration.text("key").isEmpty()) {
        LabelRules.key(toleration, "key");
      } else if (!operator.equals("Exists")) {
        toleration.invalid(
            "operator",
            operator,
            "operator must be Exists when `key` is empty, which means \"match all values and all"
                + " keys\"");
      }
      if (toleration.has("tolerationSeconds") && !toleration.text("effect").equals("NoExecute")) {
        toleration.invalid(
            "effect",
            toleration.text("effect"),
            "effect must be 'NoExecute' when `tolerationSeconds` is set");
      }
      switch (operator) {
        case "", "Equal" -> {
          List<String> wrong = Names.labelValue(value);
          if (!wrong.isEmpty()) {
            toleration.invalid("operator", value, String.join(";", wrong));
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
      if (!toleration.text("effect").isEmpty()) {
        toleration.oneOf("effect", EFFECTS);
      }
    }
  }
}
