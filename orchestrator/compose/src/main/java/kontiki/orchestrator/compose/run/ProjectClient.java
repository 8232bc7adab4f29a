package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.platform.Platform;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ProjectTranslator;
import kontiki.orchestrator.objects.ComposeMetadata;

/** Reads and writes the objects of one project, in its namespace. */
public record ProjectClient(CtlApiConnection connection, String project) implements AutoCloseable {
  static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  static final List<ObjectKind> WORKLOADS =
      List.of(
          ObjectKind.DEPLOYMENT, ObjectKind.STATEFUL_SET, ObjectKind.DAEMON_SET, ObjectKind.JOB);

  public String namespace() {
    return ObjectNames.namespace(project);
  }

  /** Lists only objects that have the project's label. */
  List<ProjectObject> list(ObjectKind kind) {
    return list(kind, ObjectNames.selector(project, List.of()));
  }

  List<ProjectObject> list(ObjectKind kind, String labelSelector) {
    return list(kind, namespace(), labelSelector);
  }

  List<ProjectObject> list(ObjectKind kind, String namespace, String labelSelector) {
    String selector = ApiRequest.escape(labelSelector);
    return connection
        .get(kind.path(namespace) + "?labelSelector=" + selector)
        .objects("items")
        .stream()
        .map(item -> new ProjectObject(kind, item))
        .toList();
  }

  List<ProjectObject> list(List<ObjectKind> kinds) {
    return kinds.stream().flatMap(kind -> list(kind).stream()).toList();
  }

  /** Returns the workloads, with those of one-off containers, by name. */
  public Map<String, ProjectObject> workloads() {
    Map<String, ProjectObject> workloads = new TreeMap<>();
    list(WORKLOADS).forEach(workload -> workloads.put(workload.name(), workload));
    return workloads;
  }

  /** Reads the workloads, and increases the revisions of the services to recreate. */
  public ProjectTranslator.LiveState liveState(Set<String> recreated) {
    Map<String, Long> revisions = new HashMap<>();
    for (ProjectObject workload : list(WORKLOADS)) {
      String revision =
          workload.text(
              "spec", "template", "metadata", "annotations", ObjectNames.REVISION_ANNOTATION);
      if (revision.matches("[0-9]{1,18}")) {
        revisions.put(workload.name(), Long.parseLong(revision));
      }
      if (recreated.contains(workload.name())) {
        revisions.merge(workload.name(), 1L, Long::sum);
      }
    }
    return new ProjectTranslator.LiveState(revisions, list(ObjectKind.SECRET));
  }

  Optional<ProjectObject> find(ProjectObject object) {
    return connection.find(path(object)).map(json -> new ProjectObject(object.kind(), json));
  }

  void apply(ProjectObject object) {
    patch(object, "");
  }

  /** Fails if the object exists. */
  void create(ProjectObject object) {
    connection.send(
        "POST",
        object.kind().path(object.namespace()) + "?fieldManager=kontiki-compose",
        CtlApiConnection.JSON,
        object.json());
  }

  void dryRun(ProjectObject object) {
    patch(object, "&dryRun=All");
  }

  private void patch(ProjectObject object, String options) {
    connection.send(
        "PATCH",
        path(object) + "?fieldManager=kontiki-compose&force=true" + options,
        "application/apply-patch+yaml",
        object.json());
  }

  /** Deletes an object that was read from the cluster, if it still exists. */
  void delete(ProjectObject object) {
    delete(object, new JsonObject());
  }

  void delete(ProjectObject object, JsonObject options) {
    options
        .put("propagationPolicy", "Background")
        .put("preconditions", JsonObject.of("uid", object.text("metadata", "uid")));
    try {
      connection.send("DELETE", path(object), CtlApiConnection.JSON, options);
    } catch (ApiException e) {
      if (!e.isNotFound()) {
        throw e;
      }
    }
  }

  /** Removes the project's label from an object, so that {@code down} keeps it. */
  void release(ProjectObject object) {
    patchMetadata(
        object, JsonObject.of("labels", new JsonObject().put(ObjectNames.PROJECT_LABEL, null)));
  }

  void patchMetadata(ProjectObject object, JsonObject metadata) {
    merge(object, JsonObject.of("metadata", metadata));
  }

  void merge(ProjectObject object, JsonObject patch) {
    connection.send("PATCH", path(object), "application/merge-patch+json", patch);
  }

  void ensureNamespace() {
    if (connection.find(ResourceDiscovery.NAMESPACES.path("", namespace())).isEmpty()) {
      connection.send(
          "POST",
          ResourceDiscovery.NAMESPACES.path(""),
          CtlApiConnection.JSON,
          ProjectTranslator.namespace(project));
    }
  }

  /** Returns the message of the latest warning event of an object. */
  Optional<String> lastWarning(ProjectObject object) {
    String selector =
        ApiRequest.escape("type=Warning,involvedObject.uid=" + object.text("metadata", "uid"));
    return connection
        .get(ResourceDiscovery.EVENTS.path(namespace()) + "?fieldSelector=" + selector)
        .objects("items")
        .stream()
        .max(Comparator.comparing(event -> event.string("lastTimestamp", "")))
        .map(event -> event.string("message", "").strip());
  }

  /** Returns the settings that nodes could not apply to the project's current pods, and why. */
  public List<String> settingsNotApplied() {
    Map<String, String> services = new HashMap<>();
    list(ObjectKind.POD).stream()
        .filter(pod -> pod.text("metadata", "deletionTimestamp").isEmpty())
        .forEach(pod -> services.put(pod.text("metadata", "uid"), pod.service()));
    String selector = ApiRequest.escape("reason=" + ComposeMetadata.NOT_APPLIED);
    return connection
        .get(ResourceDiscovery.EVENTS.path(namespace()) + "?fieldSelector=" + selector)
        .objects("items")
        .stream()
        .flatMap(event ->
            Stream.ofNullable(services.get(event.stringOrEmpty("involvedObject", "uid")))
                .map(service -> service + ": " + event.string("message", "")))
        .toList();
  }

  /**
   * Returns the name of a cluster started by {@code up --cluster-name}, whose first node is
   * NAME-kn1.
   */
  public Optional<String> localClusterName() {
    return CtlFetchedObject.list(connection, ResourceDiscovery.NODES, "", null).stream()
        .map(CtlFetchedObject::name)
        .filter(node -> node.endsWith("-kn1"))
        .map(node -> node.substring(0, node.lastIndexOf('-')))
        .findFirst();
  }

  /** Returns the nodes that are ready; none if the user may not list nodes. */
  List<CtlFetchedObject> readyNodes() {
    try {
      return CtlFetchedObject.list(connection, ResourceDiscovery.NODES, "", null).stream()
          .filter(node -> "True".equals(node.condition("Ready").string("status")))
          .toList();
    } catch (ApiException e) {
      if (e.isForbidden()) {
        return List.of();
      }
      throw e;
    }
  }

  /** Returns whether all nodes use this host's files; false if the user may not list nodes. */
  public boolean nodesAreLocal() throws IOException {
    String bootId = Platform.readProc("sys/kernel/random/boot_id").orElse("").strip();
    if (bootId.isEmpty()) {
      return false;
    }
    String hostname = Platform.readProc("sys/kernel/hostname").orElse("").strip();
    // Nodes in containers have the same boot ID too. Those of 'kontiki up' are named kn1 and so on.
    Pattern localName = Pattern.compile("(?i)([-a-z0-9]+-)?kn[0-9]+|" + Pattern.quote(hostname));
    try {
      List<CtlFetchedObject> nodes =
          CtlFetchedObject.list(connection, ResourceDiscovery.NODES, "", null);
      return !nodes.isEmpty()
          && nodes.stream()
              .allMatch(node ->
                  node.string("status", "nodeInfo", "bootID").equals(bootId)
                      && localName.matcher(node.name()).matches());
    } catch (ApiException e) {
      if (e.isForbidden()) {
        return false;
      }
      throw e;
    }
  }

  /** Returns whether a node had SELinux when it registered; false if nodes cannot be listed. */
  public boolean hasSeLinuxNode() {
    try {
      return CtlFetchedObject.list(connection, ResourceDiscovery.NODES, "", null).stream()
          .anyMatch(
              node -> node.string("metadata", "annotations", "kontiki.io/selinux").equals("true"));
    } catch (ApiException e) {
      if (e.isForbidden()) {
        return false;
      }
      throw e;
    }
  }

  private String path(ProjectObject object) {
    if (object.name().isBlank()) {
      throw new IllegalArgumentException(
          "a " + object.kind() + " has no name, so its URL would be that of the collection");
    }
    return object.kind().path(object.namespace().isEmpty() ? namespace() : object.namespace())
        + "/"
        + object.name();
  }

  @Override
  public void close() {
    connection.close();
  }
}
