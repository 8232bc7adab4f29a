package kontiki.node.setup.maintenance.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.RestoredObjects;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Writes saved objects into a namespace of a running cluster, and collects the failures. Each
 * method is safe to call again after an interruption. Not thread-safe.
 */
final class ObjectCreator {
  private static final int INVALID = 422;

  private final BackupContext context;
  private final ClusterApi api;
  private final String namespace;
  private final Map<String, List<JsonObject>> resourcesByVersion = new HashMap<>();
  private final List<String> failures = new ArrayList<>();
  private final Set<String> failed = new TreeSet<>();

  /** A write that can fail. */
  interface Step {
    void run() throws IOException;
  }

  ObjectCreator(BackupContext context, String namespace) {
    this.context = context;
    this.api = context.api();
    this.namespace = namespace;
  }

  /** Returns what has failed so far, and why. */
  List<String> failures() {
    return List.copyOf(failures);
  }

  /** Returns the objects whose steps have failed, as RESOURCE/NAME. */
  List<String> failedObjects() {
    return List.copyOf(failed);
  }

  /** Returns whether the step has succeeded. */
  boolean attempt(Stored subject, Step step) {
    try {
      step.run();
      return true;
    } catch (IOException | ApiException error) {
      failures.add(ErrorText.oneLine(subject.toString()) + ": " + ErrorText.of(error));
      failed.add(subject.toString());
      return false;
    }
  }

  /**
   * Creates an object without its owners, which {@link #setOwners} adds once they exist. Returns
   * whether it has succeeded.
   *
   * @param replaces whether an object that exists gets the saved content. A controller may have
   *     created it first, as it does with the ServiceAccount {@code default}.
   */
  boolean create(Stored saved, boolean replaces) {
    return attempt(
        saved,
        () -> {
          JsonObject object = saved.object().deepCopy();
          List.of("uid", "ownerReferences").forEach(object.ensureObject("metadata")::remove);
          if (saved.resource().equals("services")) {
            createService(saved, object, replaces);
          } else {
            write(saved, object, replaces);
          }
        });
  }

  /** Keeps the cluster IPs and the node ports, unless another Service has taken them. */
  private void createService(Stored saved, JsonObject service, boolean replaces)
      throws IOException {
    JsonObject newIps = ObjectRewriter.withoutClusterIps(service);
    List<JsonObject> choices =
        Stream.of(
                service,
                newIps,
                ObjectRewriter.withoutNodePorts(service),
                ObjectRewriter.withoutNodePorts(newIps))
            .distinct()
            .toList();
    for (JsonObject choice : choices) {
      try {
        write(saved, choice, replaces);
        ObjectDiff lost = ObjectDiff.of(service, choice);
        Stream.concat(lost.dropped().stream(), lost.changed().stream())
            .filter(field -> !field.equals("spec.clusterIPs"))
            .forEach(field -> warn(saved + " has new values in " + field + ": the old are taken"));
        return;
      } catch (ApiException refused) {
        if (refused.code() != INVALID || choice.equals(choices.getLast())) {
          throw refused;
        }
      }
    }
  }

  private void write(Stored saved, JsonObject object, boolean replaces) throws IOException {
    JsonObject stored;
    boolean isCompared = true;
    try {
      stored = api.create(collection(saved), marked(object));
    } catch (ApiException refused) {
      stored = existing(path(saved), refused);
      isCompared = replaces;
      if (replaces) {
        stored = replace(saved, stored, object);
      }
    }
    relabel(saved, stored);
    if (isCompared) {
      compare(saved, object, stored);
    }
  }

  /** Admission can refuse an object, such as one over a quota, before its name is checked. */
  JsonObject existing(String path, ApiException refused) {
    try {
      return api.get(path);
    } catch (ApiException missing) {
      refused.addSuppressed(missing);
      throw refused;
    }
  }

  private JsonObject replace(Stored saved, JsonObject existing, JsonObject object) {
    JsonObject patch = ObjectDiff.mergePatch(writableFields(existing), writableFields(object));
    if (patch.isEmpty()) {
      return existing;
    }
    merge(saved, patch);
    return api.get(path(saved));
  }

  private static JsonObject writableFields(JsonObject object) {
    JsonObject fields = object.deepCopy();
    List.of("uid", "resourceVersion", "creationTimestamp", "generation", "ownerReferences")
        .forEach(fields.ensureObject("metadata")::remove);
    if (RestoreOrder.isBuiltIn(object)) {
      fields.remove("status");
    }
    return fields;
  }

  /** A Job has its own UID in its labels. */
  private void relabel(Stored saved, JsonObject stored) {
    JsonObject labels = new JsonObject();
    stored
        .objectOrEmpty("metadata", "labels")
        .forEach((key, value) -> {
          if (!saved.uid().isEmpty() && saved.uid().equals(value)) {
            labels.put(key, stored.at("metadata", "uid"));
          }
        });
    if (!labels.isEmpty()) {
      merge(saved, JsonObject.of("metadata", JsonObject.of("labels", labels)));
    }
  }

  private void compare(Stored saved, JsonObject sent, JsonObject stored) throws IOException {
    JsonObject expected = writableFields(sent);
    expected.ensureObject("metadata").remove("managedFields");
    if (saved.resource().equals("pods")) {
      ObjectRewriter.removeGeneratedRequirements(stored.get("spec"));
    }
    ObjectDiff diff = ObjectDiff.of(expected, stored);
    if (!diff.dropped().isEmpty()) {
      throw new IOException(
          "the API server dropped %s: install the CRD and the webhooks that the backup's cluster had"
              .formatted(ErrorText.oneLine(String.join(", ", diff.dropped()))));
    }
    diff.changed().stream()
        .filter(field -> !field.startsWith("metadata.labels.") || !field.endsWith("controller-uid"))
        .forEach(field -> warn("admission changed " + field + " of " + saved));
  }

  /** Changes an object, without becoming the manager of the changed fields. */
  void merge(Stored subject, JsonObject patch) {
    api.merge(path(subject), marked(patch));
  }

  /** Like {@link #merge}, but an object that was deleted in the meantime is no failure. */
  void mergeIfExists(Stored subject, JsonObject patch) {
    try {
      merge(subject, patch);
    } catch (ApiException refused) {
      if (!refused.isNotFound()) {
        throw refused;
      }
    }
  }

  /** Returns an object or a patch whose status and managedFields the API server keeps. */
  static JsonObject marked(JsonObject object) {
    JsonObject marked = object.deepCopy();
    marked.ensureObject("metadata").ensureObject("annotations").put(RestoredObjects.MARK, "true");
    return marked;
  }

  /**
   * Gives an object those of its saved owners that exist, with their new UIDs. The garbage
   * collector would delete it for a missing one.
   *
   * @param hasClusterOwners whether an owner outside the namespace is kept
   */
  void setOwners(Stored saved, boolean hasClusterOwners) {
    attempt(
        saved,
        () -> {
          JsonObject metadata = saved.object().objectOrEmpty("metadata");
          JsonArray owners = new JsonArray();
          String managers =
              JsonObject.of("managedFields", metadata.get("managedFields")).toString();
          for (JsonObject owner : metadata.objects("ownerReferences")) {
            Optional<String> uid = findOwner(owner, hasClusterOwners);
            if (uid.isPresent()) {
              owners.add(owner.deepCopy().put("uid", uid.get()));
              managers = managers.replace(uidKey(owner.string("uid", "")), uidKey(uid.get()));
            }
          }
          if (!owners.isEmpty()) {
            JsonObject patch = Json.parseObject(managers.getBytes(UTF_8), JsonLimits.TRUSTED);
            mergeIfExists(saved, JsonObject.of("metadata", patch.put("ownerReferences", owners)));
          }
        });
  }

  /** Returns how the JSON text of managedFields names an owner reference. */
  private static String uidKey(String uid) {
    return "\"k:{\\\"uid\\\":\\\"" + uid + "\\\"}\"";
  }

  private Optional<String> findOwner(JsonObject owner, boolean hasClusterOwners) {
    String base = GroupVersion.parse(owner.string("apiVersion", "")).path();
    List<JsonObject> resources =
        resourcesByVersion.computeIfAbsent(
            base, _ -> find(base).map(list -> list.objects("resources")).orElse(List.of()));
    return resources.stream()
        .filter(resource -> owner.string("kind", "").equals(resource.get("kind")))
        .filter(resource -> !resource.string("name", "").contains("/"))
        .filter(resource -> hasClusterOwners || resource.bool("namespaced"))
        .findFirst()
        .flatMap(resource ->
            find(
                "%s%s/%s/%s"
                    .formatted(
                        base,
                        resource.bool("namespaced") ? "/namespaces/" + namespace : "",
                        resource.get("name"),
                        ApiRequest.escape(owner.string("name", "")))))
        .filter(found -> found.at("metadata", "deletionTimestamp") == null)
        .map(found -> found.stringOrEmpty("metadata", "uid"));
  }

  private Optional<JsonObject> find(String path) {
    try {
      return Optional.of(api.get(path));
    } catch (ApiException refused) {
      if (refused.isNotFound()) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  void warn(String warning) {
    context.progress().accept("warning: " + ErrorText.oneLine(warning));
  }

  String collection(Stored stored) {
    return stored.resource().equals(NamespaceContent.NAMESPACES)
        ? ClusterApi.NAMESPACES
        : "%s/namespaces/%s/%s"
            .formatted(
                GroupVersion.parse(stored.object().string("apiVersion", "")).path(),
                namespace,
                stored.resource().split("\\.", 2)[0]);
  }

  String path(Stored stored) {
    return collection(stored) + "/" + ApiRequest.escape(stored.name());
  }
}
