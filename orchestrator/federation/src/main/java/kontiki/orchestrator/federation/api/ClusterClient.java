package kontiki.orchestrator.federation.api;

import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.namespace;
import static kontiki.orchestrator.federation.api.ObjectFields.resourceVersion;
import static kontiki.orchestrator.federation.api.ObjectFields.uid;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.PatchType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes unstructured objects in one cluster. Thread-safe. Throws ApiException. */
public final class ClusterClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterClient.class);
  private static final String METADATA_LIST =
      "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io,application/json";
  private static final String WRITE_OPTIONS =
      "?fieldValidation=Strict&fieldManager=" + FederationNames.MANAGER;

  private final CtlApiConnection connection;

  /** The last result of {@link #poll}, by list path and UID. */
  private final Map<String, Map<String, JsonObject>> polled = new ConcurrentHashMap<>();

  public ClusterClient(KubeConfig config) {
    connection =
        new CtlApiConnection(
            config, "", warning -> LOG.debug("event=api-warning message={}", warning));
  }

  public CtlApiConnection connection() {
    return connection;
  }

  public Optional<JsonObject> find(ApiKind kind, String namespace, String name) {
    return connection.find(kind.path(namespace, name));
  }

  /** An empty namespace or label selector matches all objects. */
  public List<JsonObject> list(ApiKind kind, String namespace, String selector) {
    return CtlFetchedObject.list(connection, kind.resource(), namespace, selector).stream()
        .map(CtlFetchedObject::json)
        .toList();
  }

  /** Like {@link #list}, but downloads only changed objects. The caller must not modify them. */
  public List<JsonObject> poll(ApiKind kind, String namespace, String selector) {
    String path = kind.resource().path(namespace) + "?labelSelector=" + ApiRequest.escape(selector);
    Map<String, JsonObject> previous = polled.getOrDefault(path, Map.of());
    Map<String, JsonObject> current = new LinkedHashMap<>();
    for (JsonObject item : connection.get(path, METADATA_LIST).objects("items")) {
      // A restored datastore reuses resource versions, so compare all of the metadata.
      Optional.ofNullable(previous.get(uid(item)))
          .filter(cached -> cached.objectOrEmpty("metadata").equals(item.objectOrEmpty("metadata")))
          .or(() -> find(kind, namespace(item), name(item)))
          .ifPresent(object -> current.put(uid(object), object));
    }
    polled.put(path, current);
    return List.copyOf(current.values());
  }

  /** Updates the object if it has a resource version, and otherwise creates it. */
  public JsonObject save(ApiKind kind, JsonObject object) {
    return save(kind, object, WRITE_OPTIONS);
  }

  /** Returns what {@link #save} would store. */
  public JsonObject dryRun(ApiKind kind, JsonObject object) {
    return save(kind, object, WRITE_OPTIONS + "&dryRun=All");
  }

  private JsonObject save(ApiKind kind, JsonObject object, String options) {
    boolean create = resourceVersion(object).isEmpty();
    String path = create ? kind.resource().path(namespace(object)) : path(kind, object);
    return connection.send(create ? "POST" : "PUT", path + options, CtlApiConnection.JSON, object);
  }

  public JsonObject apply(ApiKind kind, JsonObject object) {
    return apply(path(kind, object), object);
  }

  /** Uses server-side apply, and takes over conflicting fields. */
  public JsonObject apply(String path, JsonObject object) {
    return connection.send(
        "PATCH", path + WRITE_OPTIONS + "&force=true", PatchType.APPLY.contentType(), object);
  }

  public JsonObject mergePatch(String path, JsonObject patch) {
    return connection.send("PATCH", path + WRITE_OPTIONS, PatchType.MERGE.contentType(), patch);
  }

  /** Writes these status fields if they differ. Fails if the object changed since it was read. */
  public JsonObject updateStatus(ApiKind kind, JsonObject object, JsonObject fields) {
    if (fields.keys().stream()
        .allMatch(key -> Json.equal(fields.get(key), object.at("status", key)))) {
      return object;
    }
    return mergePatch(
        path(kind, object) + "/status",
        JsonObject.of(
            "metadata",
            JsonObject.of("resourceVersion", resourceVersion(object)),
            "status",
            fields));
  }

  /** Deletes the object with this UID, if it still exists. */
  public void delete(ApiKind kind, JsonObject object) {
    delete(path(kind, object), JsonObject.of("uid", uid(object)));
  }

  /** Fails with a conflict if the object changed since it was read. */
  public void deleteUnchanged(String path, JsonObject object) {
    delete(path, JsonObject.of("uid", uid(object), "resourceVersion", resourceVersion(object)));
  }

  private void delete(String path, JsonObject preconditions) {
    connection
        .client()
        .unstructured()
        .delete(
            path, JsonObject.of("propagationPolicy", "Background", "preconditions", preconditions));
  }

  private static String path(ApiKind kind, JsonObject object) {
    return kind.path(namespace(object), name(object));
  }

  @Override
  public void close() {
    connection.close();
  }
}
