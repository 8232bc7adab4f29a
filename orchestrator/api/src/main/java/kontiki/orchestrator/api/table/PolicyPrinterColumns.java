package kontiki.orchestrator.api.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Table layouts for PDBs, HPAs, PriorityClasses, RuntimeClasses, admission configuration and API
 * Priority and Fairness.
 */
final class PolicyPrinterColumns {
  private static final int MAX_DISPLAYED_TARGETS = 2;

  private PolicyPrinterColumns() {}

  static void addTo(Map<String, TableLayout> all) {
    all.put(
        "PodDisruptionBudget.policy",
        TableLayout.of(
            PolicyPrinterColumns::budget,
            "Name",
            "Min Available",
            "Max Unavailable",
            "#Allowed Disruptions",
            "Age"));
    all.put(
        "HorizontalPodAutoscaler.autoscaling",
        TableLayout.of(
            PolicyPrinterColumns::autoscaler,
            "Name",
            "Reference",
            "Targets",
            "MinPods",
            "MaxPods",
            "Replicas",
            "Age"));
    all.put(
        "Scale.autoscaling",
        TableLayout.of(
            (object, row) ->
                row.name(object)
                    .add(TableCells.integer(object, 0, "spec", "replicas"))
                    .add(TableCells.integer(object, 0, "status", "replicas"))
                    .age(object),
            "Name",
            "#Desired",
            "#Available",
            "Age"));
    all.put(
        "PriorityClass.scheduling.k8s.io",
        TableLayout.of(
            PolicyPrinterColumns::priorityClass,
            "Name",
            "#Value",
            "?Global-Default",
            "Age",
            "PreemptionPolicy"));
    all.put(
        "RuntimeClass.node.k8s.io",
        TableLayout.of(
            (object, row) -> row.name(object).add(object.string("handler", "")).age(object),
            "Name",
            "Handler",
            "Age"));
    addAdmission(all);
    addFlowControl(all);
  }

  private static void addAdmission(Map<String, TableLayout> all) {
    TableLayout webhooks =
        TableLayout.of(
            (object, row) ->
                row.name(object).add((long) object.objects("webhooks").size()).age(object),
            "Name",
            "#Webhooks",
            "Age");
    all.put("MutatingWebhookConfiguration.admissionregistration.k8s.io", webhooks);
    all.put("ValidatingWebhookConfiguration.admissionregistration.k8s.io", webhooks);
    all.put(
        "ValidatingAdmissionPolicy.admissionregistration.k8s.io",
        policy("validations", "#Validations"));
    all.put(
        "MutatingAdmissionPolicy.admissionregistration.k8s.io", policy("mutations", "#Mutations"));
    TableLayout binding =
        TableLayout.of(
            (object, row) ->
                row.name(object)
                    .add(TableCells.text(object, "spec", "policyName"))
                    .add(paramRef(object.objectAt("spec", "paramRef")))
                    .age(object),
            "Name",
            "PolicyName",
            "ParamRef",
            "Age");
    all.put("ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io", binding);
    all.put("MutatingAdmissionPolicyBinding.admissionregistration.k8s.io", binding);
  }

  private static TableLayout policy(String list, String column) {
    return TableLayout.of(
        (object, row) ->
            row.name(object)
                .add(TableCells.count(object.listAt("spec", list)))
                .add(paramKind(object.objectAt("spec", "paramKind")))
                .age(object),
        "Name",
        column,
        "ParamKind",
        "Age");
  }

  private static void addFlowControl(Map<String, TableLayout> all) {
    all.put(
        "FlowSchema.flowcontrol.apiserver.k8s.io",
        TableLayout.of(
            PolicyPrinterColumns::flowSchema,
            "Name",
            "PriorityLevel",
            "MatchingPrecedence",
            "DistinguisherMethod",
            "Age",
            "MissingPL"));
    all.put(
        "PriorityLevelConfiguration.flowcontrol.apiserver.k8s.io",
        TableLayout.of(
            PolicyPrinterColumns::priorityLevel,
            "Name",
            "Type",
            "NominalConcurrencyShares",
            "Queues",
            "HandSize",
            "QueueLengthLimit",
            "Age"));
  }

  private static void budget(JsonObject object, TableLayout.Row row) {
    row.name(object)
        .add(orNotApplicable(object.at("spec", "minAvailable")))
        .add(orNotApplicable(object.at("spec", "maxUnavailable")))
        .add(TableCells.integer(object, 0, "status", "disruptionsAllowed"))
        .age(object);
  }

  private static String orNotApplicable(@Nullable Object value) {
    return value == null ? "N/A" : String.valueOf(value);
  }

  private static void autoscaler(JsonObject object, TableLayout.Row row) {
    row.name(object)
        .add(
            TableCells.text(object, "spec", "scaleTargetRef", "kind")
                + "/"
                + TableCells.text(object, "spec", "scaleTargetRef", "name"))
        .add(targets(object))
        .add(orUnset(object.at("spec", "minReplicas")))
        .add(TableCells.integer(object, 0, "spec", "maxReplicas"))
        .add(TableCells.integer(object, 0, "status", "currentReplicas"))
        .age(object);
  }

  private static String orUnset(@Nullable Object value) {
    return value == null ? "<unset>" : String.valueOf(value);
  }

  private static String targets(JsonObject object) {
    Long percent = object.integerAt("spec", "targetCPUUtilizationPercentage");
    if (percent != null) {
      Long now = object.integerAt("status", "currentCPUUtilizationPercentage");
      return "cpu: " + (now == null ? "<unknown>" : now + "%") + "/" + percent + "%";
    }
    List<String> formatted = new ArrayList<>();
    List<JsonObject> current = object.objectOrEmpty("status").objects("currentMetrics");
    List<JsonObject> specMetrics = object.objectOrEmpty("spec").objects("metrics");
    for (int i = 0; i < specMetrics.size(); i++) {
      formatted.add(target(specMetrics.get(i), i < current.size() ? current.get(i) : null));
    }
    if (formatted.size() > MAX_DISPLAYED_TARGETS) {
      return String.join(", ", formatted.subList(0, MAX_DISPLAYED_TARGETS))
          + " + "
          + (formatted.size() - MAX_DISPLAYED_TARGETS)
          + " more...";
    }
    return formatted.isEmpty() ? "<none>" : String.join(", ", formatted);
  }

  private static String target(JsonObject metric, @Nullable JsonObject now) {
    String field = metric.string("type", "");
    String key = field.isEmpty() ? "" : Character.toLowerCase(field.charAt(0)) + field.substring(1);
    JsonObject source = metric.object(key);
    if (source == null) {
      return "<unknown>";
    }
    JsonObject metricTarget = source.object("target");
    JsonObject current = now == null ? null : now.objectAt(key, "current");
    boolean isResourceMetric = key.equals("resource") || key.equals("containerResource");
    String name = isResourceMetric ? source.string("name", "") + ": " : "";
    boolean average =
        !isResourceMetric
            && !key.equals("pods")
            && metricTarget != null
            && metricTarget.has("averageValue");
    return name
        + metricValue(current, "<unknown>")
        + "/"
        + metricValue(metricTarget, "<auto>")
        + (average ? " (avg)" : "");
  }

  private static String metricValue(@Nullable JsonObject value, String fallback) {
    if (value == null) {
      return fallback;
    }
    Long percent = value.integer("averageUtilization");
    if (percent != null) {
      return percent + "%";
    }
    String average = value.string("averageValue", "");
    return average.isEmpty() ? value.string("value", fallback) : average;
  }

  private static void priorityClass(JsonObject object, TableLayout.Row row) {
    row.name(object)
        .add(object.integer("value", 0))
        .add(object.bool("globalDefault"))
        .age(object)
        .add(object.string("preemptionPolicy", "PreemptLowerPriority"));
  }

  private static String paramKind(@Nullable JsonObject kind) {
    return kind == null ? "<unset>" : kind.string("apiVersion", "") + "/" + kind.string("kind", "");
  }

  private static String paramRef(@Nullable JsonObject ref) {
    if (ref == null) {
      return "<unset>";
    }
    String name = ref.string("name", "");
    String namespace = ref.string("namespace", "*");
    return namespace + "/" + (name.isEmpty() ? TableCells.selector(ref.object("selector")) : name);
  }

  private static void flowSchema(JsonObject object, TableLayout.Row row) {
    String dangling = TableCells.condition(object, "Dangling");
    row.name(object)
        .add(TableCells.text(object, "spec", "priorityLevelConfiguration", "name"))
        .add(TableCells.integer(object, 0, "spec", "matchingPrecedence"))
        .orNone(object.stringAt("spec", "distinguisherMethod", "type"))
        .age(object)
        .add(dangling.isEmpty() ? "?" : dangling);
  }

  private static void priorityLevel(JsonObject object, TableLayout.Row row) {
    row.name(object)
        .add(TableCells.text(object, "spec", "type"))
        .add(orNone(object.at("spec", "limited", "nominalConcurrencyShares")));
    for (String name : List.of("queues", "handSize", "queueLengthLimit")) {
      row.add(orNone(object.at("spec", "limited", "limitResponse", "queuing", name)));
    }
    row.age(object);
  }

  private static Object orNone(@Nullable Object value) {
    return value == null ? "<none>" : value;
  }
}
