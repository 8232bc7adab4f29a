package kontiki.node.setup.maintenance.backup;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The requests that backups and restores send to the API server. Each throws {@link ApiException}
 * if it is refused or the server is unreachable.
 */
public interface ClusterApi {
  String NAMESPACES = "/api/v1/namespaces";
  String NODES = "/api/v1/nodes";
  String PVS = "/api/v1/persistentvolumes";

  /** Returns the path of a core resource's collection in a namespace. */
  static String in(String namespace, String resource) {
    return NAMESPACES + "/" + namespace + "/" + resource;
  }

  /**
   * Lists a collection in pages, and keeps only the wanted objects in memory.
   *
   * @param fieldSelector one FIELD=VALUE, or empty
   */
  List<JsonObject> list(String collection, String fieldSelector, Predicate<JsonObject> isWanted);

  default List<JsonObject> list(String collection) {
    return list(collection, "", _ -> true);
  }

  /** Finds an object with a list, because the API server logs every 404. */
  default Optional<JsonObject> find(String collection, String name) {
    return list(collection, "metadata.name=" + name, _ -> true).stream().findFirst();
  }

  JsonObject get(String path);

  JsonObject create(String collection, JsonObject object);

  /** Creates an object or sets its fields, with server-side apply. */
  void apply(String collection, JsonObject object);

  /** Sends a JSON merge patch. A UID or a resource version in it is a precondition. */
  void merge(String path, JsonObject patch);

  void put(String path, JsonObject body);

  /** Deletes an object, if it exists with this UID. */
  void delete(String path, String uid);
}
