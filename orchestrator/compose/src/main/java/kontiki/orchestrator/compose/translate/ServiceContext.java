package kontiki.orchestrator.compose.translate;

import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.load.SizeLimit;

/** One service, and what its translators need to know about the project. */
record ServiceContext(
    ComposeProject project,
    String key,
    ProjectTranslator.Options options,
    Diagnostics diagnostics,
    SizeLimit size) {
  private static final int MAX_GENERATED_NAMES = 20;

  ComposeNode get(String... path) {
    return project.allServices().get(key).get(path);
  }

  String name() {
    return ObjectNames.dnsLabel(get(ComposeProject.ONE_OFF_KEY).text(key));
  }

  boolean isOneOff() {
    return get(ComposeProject.ONE_OFF_KEY).isSet();
  }

  long replicas() {
    return get("deploy", "replicas").or(get("scale")).integer(1);
  }

  /** Returns whether the service is ready only once it has exited successfully. */
  boolean runsToCompletion() {
    return get("deploy", "mode").is("replicated-job")
        || project.allServices().entries().values().stream()
            .anyMatch(other ->
                other.get("depends_on", key, "condition").is("service_completed_successfully"));
  }

  /** Only a Job lets a container stay exited. A Job with no replicas would count as complete. */
  ObjectKind workloadKind() {
    boolean global = get("deploy", "mode").is("global");
    boolean staysExited =
        switch (RestartPolicy.of(this).condition()) {
          case NEVER -> true;
          // A Job has no rolling update, and cannot run on each node.
          case ON_FAILURE -> !global && !get("deploy", "update_config").isSet();
          case ALWAYS -> false;
        };
    if (runsToCompletion() || (staysExited && replicas() > 0)) {
      return ObjectKind.JOB;
    }
    return global ? ObjectKind.DAEMON_SET : ObjectKind.DEPLOYMENT;
  }

  /** Returns whether several pods can serve at once, at least during an update. */
  boolean isReplicated() {
    return !runsToCompletion()
        && (replicas() > 1
            || get("deploy", "mode").is("global")
            || get("deploy", "update_config").isSet());
  }

  /** Returns the names that Docker Compose gives containers that have no container_name. */
  List<String> generatedNames() {
    long count = get("container_name").isSet() ? 0 : Math.min(replicas(), MAX_GENERATED_NAMES);
    return LongStream.rangeClosed(1, count)
        .mapToObj(number -> (project.name() + "-" + key + "-" + number).toLowerCase(Locale.ROOT))
        .toList();
  }

  JsonObject labels() {
    return JsonObject.of(
        ObjectNames.PROJECT_LABEL,
        ObjectNames.projectLabel(project.name()),
        ObjectNames.SERVICE_LABEL,
        name());
  }

  /** Creates an object with the service's labels and one top-level field. */
  ProjectObject newObject(ObjectKind kind, String name, String field, JsonObject content) {
    size.add(Json.write(content).length, get().location());
    JsonObject metadata =
        JsonObject.of(
            "name", name, "namespace", ObjectNames.namespace(project.name()), "labels", labels());
    return new ProjectObject(kind, kind.newObject().put("metadata", metadata).put(field, content));
  }

  /** Adds Docker labels as annotations, because their values are free text. */
  void annotate(JsonObject object, ComposeNode labels) {
    labels
        .entries()
        .forEach((name, value) -> {
          if (Names.qualifiedName(name).isEmpty()) {
            object.ensureObject("metadata").ensureObject("annotations").put(name, value.text());
          } else {
            diagnostics.ignore(value, "the label is not a valid annotation name");
          }
        });
  }
}
