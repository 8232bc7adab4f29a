package kontiki.orchestrator.api.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Table layouts for Nodes, Namespaces, Events, ComponentStatuses, ConfigMaps, Secrets,
 * ServiceAccounts, ResourceQuotas and Leases.
 */
final class CoreTables {
  private static final String ROLE_LABEL = "node-role.kubernetes.io/";
  private static final String LEGACY_ROLE_LABEL = "kubernetes.io/role";

  private CoreTables() {}

  static void addTo(Map<String, TableLayout> all) {
    all.put(
        "Node",
        TableLayout.of(
            CoreTables::node,
            "Name",
            "Status",
            "Roles",
            "Age",
            "Version",
            "-Internal-IP",
            "-External-IP",
            "-OS-Image",
            "-Kernel-Version",
            "-Container-Runtime"));
    TableLayout events =
        TableLayout.of(
            CoreTables::event,
            "Last Seen",
            "Type",
            "Reason",
            "Object",
            "-Subobject",
            "-Source",
            "Message",
            "-First Seen",
            "-Count",
            "-Name");
    all.put("Event", events);
    all.put("Event.events.k8s.io", events);
    all.put(
        "Namespace",
        TableLayout.of(
            (object, row) ->
                row.name(object).add(TableCells.text(object, "status", "phase")).age(object),
            "Name",
            "Status",
            "Age"));
    all.put(
        "ComponentStatus",
        TableLayout.of(CoreTables::component, "Name", "Status", "Message", "Error"));
    all.put("ConfigMap", TableLayout.of(CoreTables::configMap, "Name", "Data", "Age"));
    all.put(
        "Secret",
        TableLayout.of(
            (object, row) ->
                row.name(object)
                    .add(object.string("type", ""))
                    .add(TableCells.count(object.object("data")))
                    .age(object),
            "Name",
            "Type",
            "Data",
            "Age"));
    all.put(
        "ServiceAccount",
        TableLayout.of((object, row) -> row.name(object).age(object), "Name", "Age"));
    all.put("LimitRange", Tables.CREATED_AT);
    all.put("ResourceQuota", TableLayout.of(CoreTables::quota, "Name", "Request", "Limit", "Age"));
    all.put(
        "Lease.coordination.k8s.io",
        TableLayout.of(
            (object, row) ->
                row.name(object).add(TableCells.text(object, "spec", "holderIdentity")).age(object),
            "Name",
            "Holder",
            "Age"));
  }

  private static void component(JsonObject object, TableLayout.Row row) {
    JsonObject health = new JsonObject();
    for (JsonObject condition : object.objects("conditions")) {
      health = "Healthy".equals(condition.string("type")) ? condition : health;
    }
    String status = health.string("status", "");
    row.name(object)
        .add(status.isEmpty() ? "Unknown" : status.equals("True") ? "Healthy" : "Unhealthy")
        .add(health.string("message", ""))
        .add(health.string("error", ""));
  }

  private static void node(JsonObject node, TableLayout.Row row) {
    row.name(node)
        .add(nodeStatus(node))
        .orNone(roles(node))
        .age(node)
        .add(TableCells.text(node, "status", "nodeInfo", "kubeletVersion"))
        .orNone(address(node, "InternalIP"))
        .orNone(address(node, "ExternalIP"))
        .add(orUnknown(TableCells.text(node, "status", "nodeInfo", "osImage")))
        .add(orUnknown(TableCells.text(node, "status", "nodeInfo", "kernelVersion")))
        .add(orUnknown(TableCells.text(node, "status", "nodeInfo", "containerRuntimeVersion")));
  }

  private static String orUnknown(String text) {
    return text.isEmpty() ? "<unknown>" : text;
  }

  private static String nodeStatus(JsonObject node) {
    String ready = TableCells.condition(node, "Ready");
    String status = ready.isEmpty() ? "Unknown" : ready.equals("True") ? "Ready" : "NotReady";
    boolean cordoned = Boolean.TRUE.equals(node.at("spec", "unschedulable"));
    return cordoned ? status + ",SchedulingDisabled" : status;
  }

  private static String roles(JsonObject node) {
    TreeSet<String> roles = new TreeSet<>();
    JsonObject labels = node.objectOrEmpty("metadata", "labels");
    labels.forEach((key, value) -> {
      if (key.startsWith(ROLE_LABEL) && key.length() > ROLE_LABEL.length()) {
        roles.add(key.substring(ROLE_LABEL.length()));
      } else if (key.equals(LEGACY_ROLE_LABEL) && value instanceof String role) {
        roles.add(role);
      }
    });
    return String.join(",", roles);
  }

  private static String address(JsonObject node, String type) {
    return TableCells.statusEntry(node, "addresses", type).string("address", "");
  }

  private static void event(JsonObject event, TableLayout.Row row) {
    JsonObject involvedObject =
        event.objectOrEmpty(
            event.object("involvedObject") == null ? "regarding" : "involvedObject");
    String first = firstTime(event, "firstTimestamp", "deprecatedFirstTimestamp", "eventTime");
    String series = TableCells.text(event, "series", "lastObservedTime");
    String last =
        series.isEmpty()
            ? firstTime(event, "lastTimestamp", "deprecatedLastTimestamp", "eventTime")
            : series;
    long count = event.integer("count", event.integer("deprecatedCount", 0));
    String message = event.string("message", event.string("note", ""));
    row.since(last.isEmpty() ? first : last)
        .add(event.string("type", ""))
        .add(event.string("reason", ""))
        .add(objectName(involvedObject))
        .add(involvedObject.string("fieldPath", ""))
        .add(source(event))
        .add(message.strip())
        .since(first)
        .add(TableCells.integer(event, Math.max(count, 1), "series", "count"))
        .name(event);
  }

  private static String objectName(JsonObject involvedObject) {
    String kind = involvedObject.string("kind", "").toLowerCase(Locale.ROOT);
    String name = involvedObject.string("name", "");
    return name.isEmpty() ? kind : kind + "/" + name;
  }

  private static String firstTime(JsonObject event, String... fields) {
    for (String field : fields) {
      String time = event.string(field, "");
      if (!time.isEmpty()) {
        return time;
      }
    }
    return "";
  }

  private static String source(JsonObject event) {
    String component = TableCells.text(event, "source", "component");
    if (component.isEmpty()) {
      component = event.string("reportingComponent", event.string("reportingController", ""));
    }
    String host = TableCells.text(event, "source", "host");
    if (host.isEmpty()) {
      host = event.string("reportingInstance", "");
    }
    return host.isEmpty() ? component : component + ", " + host;
  }

  private static void configMap(JsonObject object, TableLayout.Row row) {
    row.name(object)
        .add(
            TableCells.count(object.object("data")) + TableCells.count(object.object("binaryData")))
        .age(object);
  }

  private static void quota(JsonObject object, TableLayout.Row row) {
    List<String> requests = new ArrayList<>();
    List<String> limits = new ArrayList<>();
    JsonObject hard = object.objectOrEmpty("status", "hard");
    for (String name : new TreeSet<>(hard.keys())) {
      String used = TableCells.text(object, "status", "used", name);
      String pair = name + ": " + used + "/" + hard.string(name, "");
      (name.startsWith("limits.") ? limits : requests).add(pair);
    }
    row.name(object).add(String.join(", ", requests)).add(String.join(", ", limits)).age(object);
  }
}
