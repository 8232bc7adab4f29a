package kontiki.orchestrator.dashboard.change;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.history.DeletedVolumeClient;
import kontiki.orchestrator.cli.history.RolloutCommand;
import kontiki.orchestrator.cli.modify.EditedObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Target;
import org.jspecify.annotations.Nullable;

/**
 * Sends the write request of one action, which fails with 409 unless the object is still at the
 * version that was read.
 */
final class ObjectWriter {
  private static final String FIELD_MANAGER = "kontiki-dashboard";
  private static final Map<String, String> ACTION_OF_FIELD =
      Map.of("replicas", "scale", "yaml", "edit", "revision", "undo", "volume", "undo");

  private final ClusterAccess cluster;
  private final CtlApiConnection api;
  private final Target target;
  private final boolean dryRun;

  /**
   * The versions to compare, of which null is an absent object, and the words of the equivalent
   * command.
   */
  record Outcome(@Nullable JsonObject before, @Nullable JsonObject after, List<String> command) {}

  ObjectWriter(ClusterAccess cluster, Target target, boolean dryRun) {
    this.cluster = cluster;
    this.api = cluster.api();
    this.target = target;
    this.dryRun = dryRun;
  }

  /** The current object is null if it does not exist. */
  Outcome write(JsonObject request, @Nullable JsonObject current) {
    String action = request.string("action", "");
    ACTION_OF_FIELD.forEach((field, owner) -> {
      if (request.get(field) != null && !action.equals(owner)) {
        throw new IllegalArgumentException("only the action " + owner + " takes " + field);
      }
    });
    if (action.equals("undo")) {
      return request.get("volume") != null
          ? restoreVolume(request, current)
          : undo(request.string("revision", ""), current);
    }
    if (current == null) {
      throw new ApiException(404, "NotFound", title(target) + " not found");
    }
    return switch (action) {
      case "scale" -> scale(request.integer("replicas", -1), current);
      case "restart" -> restart(current);
      case "cordon", "uncordon" -> cordon(action, current);
      case "delete" -> delete(current);
      case "edit" -> edit(request.string("yaml", ""), current);
      default ->
          throw new IllegalArgumentException(
              "the action must be scale, restart, cordon, uncordon, delete, edit or undo");
    };
  }

  private Outcome scale(long replicas, JsonObject current) {
    require(AllowedActions.isScalable(target), "cannot be scaled: it has no scale subresource");
    if (replicas < 0 || replicas > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "replicas must be a whole number from 0 to " + Integer.MAX_VALUE);
    }
    String path = target.path() + "/scale";
    JsonObject before = api.get(path);
    JsonObject after =
        patch(path, JsonObject.of("spec", JsonObject.of("replicas", replicas)), current);
    return new Outcome(
        withReplicas(current, before),
        withReplicas(current, after),
        ctl("scale", title(target), "--replicas=" + replicas));
  }

  /** A Scale omits a count of 0. */
  private static JsonObject withReplicas(JsonObject object, JsonObject scale) {
    JsonObject copy = object.deepCopy();
    copy.ensureObject("spec").put("replicas", scale.ensureObject("spec").integer("replicas", 0));
    return copy;
  }

  private Outcome restart(JsonObject current) {
    require(
        AllowedActions.isRestartable(target),
        "cannot be restarted: only a Deployment, StatefulSet or DaemonSet can");
    require(
        !Boolean.TRUE.equals(current.at("spec", "paused")),
        "is paused: run 'kontiki ctl rollout resume' first");
    JsonObject after =
        patch(target.path(), RolloutCommand.restartPatch(cluster.clock().instant()), current);
    return new Outcome(current, after, ctl("rollout", "restart", title(target)));
  }

  private Outcome cordon(String action, JsonObject current) {
    require(target.is("nodes"), "is not a node");
    JsonObject spec = JsonObject.of("unschedulable", action.equals("cordon") ? true : null);
    JsonObject after = patch(target.path(), JsonObject.of("spec", spec), current);
    return new Outcome(current, after, ctl(action, target.name()));
  }

  private Outcome delete(JsonObject current) {
    // Kubernetes ignores the query of a DELETE request that has a body.
    JsonObject options =
        JsonObject.of(
                "apiVersion", "v1", "kind", "DeleteOptions", "propagationPolicy", "Background")
            .put("preconditions", preconditions(current))
            .put("dryRun", dryRun ? JsonArray.of("All") : new JsonArray());
    api.send(
        "DELETE", target.path() + (dryRun ? "?dryRun=All" : ""), CtlApiConnection.JSON, options);
    return new Outcome(current, null, ctl("delete", title(target)));
  }

  private Outcome edit(String yaml, JsonObject current) {
    JsonObject after =
        replace(EditedObject.parse(yaml, current), current, "&fieldValidation=Strict");
    return new Outcome(current, after, ctl("edit", title(target)));
  }

  private Outcome undo(String revision, @Nullable JsonObject current) {
    History.requireSupport(cluster);
    if (!revision.matches("[1-9][0-9]{0,17}")) {
      throw new IllegalArgumentException("the revision must be a positive number");
    }
    var versions = ObjectHistory.versions(cluster, target);
    JsonObject after =
        current == null
            ? create(versions.objectToRecreate(Long.parseLong(revision)))
            : replace(versions.objectToRestore(Long.parseLong(revision)), current, "");
    return new Outcome(current, after, ctl("undo", title(target), "--to=" + revision));
  }

  private Outcome restoreVolume(JsonObject request, @Nullable JsonObject current) {
    String volume = request.string("volume", "");
    if (volume.isEmpty() || request.get("revision") != null) {
      throw new IllegalArgumentException("undo takes either a revision or the name of a volume");
    }
    require(target.is("persistentvolumeclaims"), "is not a PVC");
    require(current == null, "exists: delete it first to restore an earlier PVC of this name");
    JsonObject pvc =
        new DeletedVolumeClient(api, target.namespace()).find(target.name(), volume).pvcToCreate();
    return new Outcome(null, create(pvc), ctl("undo", title(target), "--volume=" + volume));
  }

  private JsonObject create(JsonObject object) {
    String collection = target.resource().path(target.namespace());
    return api.send("POST", collection + query(dryRun), CtlApiConnection.JSON, object);
  }

  private JsonObject patch(String path, JsonObject patch, JsonObject current) {
    patch.put("metadata", preconditions(current));
    return api.send("PATCH", path + query(dryRun), PatchType.MERGE.contentType(), patch);
  }

  /** Keeps what the fingerprint ignores as it is now, so that no newer value is overwritten. */
  private JsonObject replace(JsonObject desired, JsonObject current, String options) {
    JsonObject object = ObjectContent.withVolatileFieldsOf(current, desired);
    preconditions(current).forEach(object.ensureObject("metadata")::put);
    return api.send("PUT", target.path() + query(dryRun) + options, CtlApiConnection.JSON, object);
  }

  private static JsonObject preconditions(JsonObject current) {
    return JsonObject.of(
        "uid",
        current.at("metadata", "uid"),
        "resourceVersion",
        current.at("metadata", "resourceVersion"));
  }

  static String query(boolean dryRun) {
    return "?fieldManager=" + FIELD_MANAGER + (dryRun ? "&dryRun=All" : "");
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(title(target) + " " + problem);
    }
  }

  /** Returns TYPE/NAME, as commands and messages write it. */
  static String title(Target target) {
    return target.resource().qualified() + "/" + target.name();
  }

  private static List<String> ctl(String... words) {
    return Stream.concat(Stream.of("kontiki", "ctl"), Stream.of(words)).toList();
  }
}
