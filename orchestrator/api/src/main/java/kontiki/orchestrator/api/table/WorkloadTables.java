package kontiki.orchestrator.api.table;

import static kontiki.orchestrator.api.table.TableCells.integer;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** Table layouts for Deployments, ReplicaSets, StatefulSets, DaemonSets, Jobs and the like. */
final class WorkloadTables {
  private WorkloadTables() {}

  static void addTo(Map<String, TableLayout> all) {
    all.put(
        "Deployment.apps",
        TableLayout.of(
            WorkloadTables::deployment,
            "Name",
            "Ready",
            "Up-to-date",
            "Available",
            "Age",
            "-Containers",
            "-Images",
            "-Selector"));
    TableLayout replicas =
        TableLayout.of(
            WorkloadTables::replicas,
            "Name",
            "#Desired",
            "#Current",
            "#Ready",
            "Age",
            "-Containers",
            "-Images",
            "-Selector");
    all.put("ReplicaSet.apps", replicas);
    all.put("ReplicationController", replicas);
    all.put(
        "StatefulSet.apps",
        TableLayout.of(
            WorkloadTables::statefulSet, "Name", "Ready", "Age", "-Containers", "-Images"));
    all.put(
        "DaemonSet.apps",
        TableLayout.of(
            WorkloadTables::daemonSet,
            "Name",
            "#Desired",
            "#Current",
            "#Ready",
            "#Up-to-date",
            "#Available",
            "Node Selector",
            "Age",
            "-Containers",
            "-Images",
            "-Selector"));
    all.put(
        "Job.batch",
        TableLayout.of(
            WorkloadTables::job,
            "Name",
            "Status",
            "Completions",
            "Duration",
            "Age",
            "-Containers",
            "-Images",
            "-Selector"));
    all.put(
        "CronJob.batch",
        TableLayout.of(
            WorkloadTables::cronJob,
            "Name",
            "Schedule",
            "Timezone",
            "?Suspend",
            "#Active",
            "Last Schedule",
            "Age",
            "-Containers",
            "-Images",
            "-Selector"));
    all.put(
        "ControllerRevision.apps",
        TableLayout.of(
            WorkloadTables::controllerRevision, "Name", "Controller", "Revision", "Age"));
  }

  private static void deployment(JsonObject object, TableLayout.Row row) {
    long ready = integer(object, 0, "status", "readyReplicas");
    row.name(object)
        .add(ready + "/" + integer(object, 1, "spec", "replicas"))
        .add(integer(object, 0, "status", "updatedReplicas"))
        .add(integer(object, 0, "status", "availableReplicas"))
        .age(object);
    TableCells.addContainers(row, object, "spec", "template", "spec");
    row.add(TableCells.selector(object.objectAt("spec", "selector")));
  }

  private static void replicas(JsonObject object, TableLayout.Row row) {
    row.name(object)
        .add(integer(object, 1, "spec", "replicas"))
        .add(integer(object, 0, "status", "replicas"))
        .add(integer(object, 0, "status", "readyReplicas"))
        .age(object);
    TableCells.addContainers(row, object, "spec", "template", "spec");
    JsonObject selector = object.objectAt("spec", "selector");
    boolean plain =
        selector != null && !selector.has("matchLabels") && !selector.has("matchExpressions");
    row.add(plain ? TableCells.labels(selector) : TableCells.selector(selector));
  }

  private static void statefulSet(JsonObject object, TableLayout.Row row) {
    long ready = integer(object, 0, "status", "readyReplicas");
    row.name(object).add(ready + "/" + integer(object, 1, "spec", "replicas")).age(object);
    TableCells.addContainers(row, object, "spec", "template", "spec");
  }

  private static void daemonSet(JsonObject object, TableLayout.Row row) {
    row.name(object)
        .add(integer(object, 0, "status", "desiredNumberScheduled"))
        .add(integer(object, 0, "status", "currentNumberScheduled"))
        .add(integer(object, 0, "status", "numberReady"))
        .add(integer(object, 0, "status", "updatedNumberScheduled"))
        .add(integer(object, 0, "status", "numberAvailable"))
        .add(TableCells.labels(object.objectAt("spec", "template", "spec", "nodeSelector")))
        .age(object);
    TableCells.addContainers(row, object, "spec", "template", "spec");
    row.add(TableCells.selector(object.objectAt("spec", "selector")));
  }

  private static void job(JsonObject object, TableLayout.Row row) {
    row.name(object).add(jobStatus(object)).add(completions(object));
    row.add(jobDuration(object, row.now())).age(object);
    TableCells.addContainers(row, object, "spec", "template", "spec");
    row.add(TableCells.selector(object.objectAt("spec", "selector")));
  }

  private static String jobStatus(JsonObject object) {
    boolean deleted = object.stringAt("metadata", "deletionTimestamp") != null;
    for (String type :
        List.of("Complete", "Failed", "Suspended", "FailureTarget", "SuccessCriteriaMet")) {
      if (deleted && type.equals("Suspended")) {
        return "Terminating";
      }
      if (TableCells.condition(object, type).equals("True")) {
        return type;
      }
    }
    return "Running";
  }

  private static String completions(JsonObject object) {
    long succeeded = integer(object, 0, "status", "succeeded");
    Long desired = object.integerAt("spec", "completions");
    if (desired != null) {
      return succeeded + "/" + desired;
    }
    long parallel = integer(object, 0, "spec", "parallelism");
    return parallel > 1 ? succeeded + "/1 of " + parallel : succeeded + "/1";
  }

  private static String jobDuration(JsonObject object, Instant now) {
    Instant started = HumanDuration.parse(object.stringAt("status", "startTime"));
    Instant completed = HumanDuration.parse(object.stringAt("status", "completionTime"));
    return started == null
        ? ""
        : HumanDuration.of(Duration.between(started, completed == null ? now : completed));
  }

  private static void cronJob(JsonObject object, TableLayout.Row row) {
    String zone = object.stringAt("spec", "timeZone");
    String last = object.stringAt("status", "lastScheduleTime");
    Object suspend = object.at("spec", "suspend");
    row.name(object)
        .add(TableCells.text(object, "spec", "schedule"))
        .orNone(zone)
        .add(Boolean.TRUE.equals(suspend) ? "True" : "False");
    JsonArray active = object.listAt("status", "active");
    row.add(TableCells.count(active));
    if (last == null) {
      row.add("<none>");
    } else {
      row.since(last);
    }
    row.age(object);
    TableCells.addContainers(row, object, "spec", "jobTemplate", "spec", "template", "spec");
    row.add(TableCells.selector(object.objectAt("spec", "jobTemplate", "spec", "selector")));
  }

  private static void controllerRevision(JsonObject object, TableLayout.Row row) {
    String controller = "<none>";
    JsonObject metadata = object.object("metadata");
    if (metadata != null) {
      for (JsonObject owner : metadata.objects("ownerReferences")) {
        if (owner.bool("controller")) {
          controller = ownerName(owner);
        }
      }
    }
    row.name(object).add(controller).add(integer(object, 0, "revision")).age(object);
  }

  private static String ownerName(JsonObject owner) {
    String version = owner.string("apiVersion", "");
    int slash = version.indexOf('/');
    String group = slash < 0 ? "" : "." + version.substring(0, slash);
    return owner.string("kind", "").toLowerCase(Locale.ROOT)
        + group
        + "/"
        + owner.string("name", "");
  }
}
