package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.maintenance.backup.VolumeReport;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.Claims;
import org.jspecify.annotations.Nullable;

/**
 * Turns a backup's objects into those to create in a running cluster: without what the cluster
 * assigns, and in a copy without references to the original. Every other field is kept. Pure.
 */
final class ObjectRewriter {
  private static final List<String> ASSIGNED_METADATA =
      List.of(
          "uid",
          "resourceVersion",
          "creationTimestamp",
          "deletionTimestamp",
          "deletionGracePeriodSeconds",
          "ownerReferences");

  private static final List<String> JOB_LABELS =
      List.of("controller-uid", "batch.kubernetes.io/controller-uid");

  private static final List<String> PVC_ANNOTATIONS =
      List.of(
          Claims.COMPLETED,
          Claims.CHOSEN,
          Claims.SELECTED_NODE,
          VolumeReport.LAST_GOOD_COPY,
          VolumeReport.PROBLEM);

  /** The fields of a workload's status that its controller could not compute again. */
  private static final List<String> HISTORY =
      List.of("currentRevision", "collisionCount", "lastSuccessfulTime");

  private final String target;
  private final boolean isCopy;
  private final NamespaceRenamer renamer;

  /**
   * @param source the namespace in the backup
   * @param target the namespace to create
   * @param objects all objects of the source
   */
  ObjectRewriter(String source, String target, List<Stored> objects) {
    this.target = target;
    this.isCopy = !source.equals(target);
    this.renamer =
        new NamespaceRenamer(
            source,
            target,
            objects.stream()
                .filter(stored -> stored.resource().equals("services"))
                .map(Stored::name)
                .collect(Collectors.toSet()));
  }

  /**
   * Like {@link #rewrite}, but keeps the old UID and owners for {@link ObjectCreator}, and also
   * rewrites a Helm release. Throws if the copy of that would not be safe.
   */
  Stored prepare(Stored stored) throws IOException {
    JsonObject object = rewrite(stored);
    if (isCopy && HelmReleaseRewriter.isRelease(stored)) {
      new HelmReleaseRewriter(renamer).rewrite(object);
    }
    for (String field : List.of("uid", "ownerReferences")) {
      object.ensureObject("metadata").putUnlessNull(field, stored.object().at("metadata", field));
    }
    return new Stored(stored.resource(), object);
  }

  /** Returns the object to create. Its owners are set later, when they have their UIDs. */
  JsonObject rewrite(Stored stored) {
    JsonObject object = stored.object().deepCopy();
    JsonObject metadata = object.ensureObject("metadata");
    ASSIGNED_METADATA.forEach(metadata::remove);
    object.putOrRemove("status", keptStatus(stored.resource(), object));
    JsonObject spec = object.objectOrEmpty("spec");
    JsonObject annotations = metadata.objectOrEmpty("annotations");
    switch (stored.resource()) {
      case "pods" -> rewritePod(object);
      case "jobs.batch" -> {
        if (!spec.bool("manualSelector")) {
          spec.remove("selector");
          JOB_LABELS.forEach(spec.objectOrEmpty("template", "metadata", "labels")::remove);
        }
      }
      case "secrets" -> {
        if ("kubernetes.io/service-account-token".equals(object.string("type"))) {
          List.of("token", "ca.crt", "namespace").forEach(object.objectOrEmpty("data")::remove);
          annotations.remove("kubernetes.io/service-account.uid");
        }
      }
      case NamespaceContent.PVCS -> {
        PVC_ANNOTATIONS.forEach(annotations::remove);
        if (spec.has("volumeName")) {
          List.of("dataSource", "dataSourceRef").forEach(spec::remove);
        }
      }
      default -> {}
    }
    if (isCopy) {
      renamer.rename(object);
      object = CopyRules.detach(stored.resource(), object);
    }
    boolean isNamespace = stored.resource().equals(NamespaceContent.NAMESPACES);
    object.ensureObject("metadata").put(isNamespace ? "name" : "namespace", target);
    return object;
  }

  /** The status of most built-in kinds describes pods and addresses that no longer exist. */
  private static @Nullable Object keptStatus(String resource, JsonObject object) {
    if (!RestoreOrder.isBuiltIn(object)) {
      return object.get("status");
    }
    JsonObject status = object.objectOrEmpty("status");
    if (!resource.equals("jobs.batch")) {
      status.keys().stream().filter(key -> !HISTORY.contains(key)).forEach(status::remove);
    } else if (!isFinished(status)) {
      // With its old start time, the Job could be past its deadline at once.
      List.of("active", "ready", "terminating", "startTime").forEach(status::remove);
    }
    return status.isEmpty() ? null : status;
  }

  private static boolean isFinished(JsonObject jobStatus) {
    return jobStatus.objects("conditions").stream()
        .anyMatch(condition ->
            List.of("Complete", "Failed").contains(condition.string("type", ""))
                && "True".equals(condition.string("status")));
  }

  private static void rewritePod(JsonObject pod) {
    JsonObject spec = pod.objectOrEmpty("spec");
    List.of("priority", "ephemeralContainers").forEach(spec::remove);
    // The scheduler's binding has no field manager, so a managed node name is the user's choice.
    if (pod.objectOrEmpty("metadata").objects("managedFields").stream()
        .allMatch(manager -> manager.at("fieldsV1", "f:spec", "f:nodeName") == null)) {
      spec.remove("nodeName");
    }
    removeGeneratedRequirements(spec);
  }

  /** The API server adds a requirement for each of {@code matchLabelKeys}, and refuses a second. */
  static void removeGeneratedRequirements(@Nullable Object value) {
    if (value instanceof JsonArray items) {
      items.forEach(ObjectRewriter::removeGeneratedRequirements);
    } else if (value instanceof JsonObject term) {
      List<String> keys =
          Stream.of("matchLabelKeys", "mismatchLabelKeys")
              .flatMap(field -> term.strings(field).stream())
              .toList();
      JsonArray requirements = term.listAt("labelSelector", "matchExpressions");
      if (requirements != null) {
        requirements.removeIf(
            each -> each instanceof JsonObject one && keys.contains(one.string("key", "")));
      }
      term.forEach((_, child) -> removeGeneratedRequirements(child));
    }
  }

  /** Returns a Service that gets new cluster IPs, unless it is headless. */
  static JsonObject withoutClusterIps(JsonObject service) {
    JsonObject result = service.deepCopy();
    JsonObject spec = result.objectOrEmpty("spec");
    if (!"None".equals(spec.string("clusterIP"))) {
      List.of("clusterIP", "clusterIPs").forEach(spec::remove);
    }
    return result;
  }

  /** Returns a Service that gets new node ports. */
  static JsonObject withoutNodePorts(JsonObject service) {
    JsonObject result = service.deepCopy();
    JsonObject spec = result.objectOrEmpty("spec");
    spec.remove("healthCheckNodePort");
    spec.objects("ports").forEach(port -> port.remove("nodePort"));
    return result;
  }
}
