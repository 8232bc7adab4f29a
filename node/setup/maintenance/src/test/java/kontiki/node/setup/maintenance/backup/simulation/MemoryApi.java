package kontiki.node.setup.maintenance.backup.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/** An API server in memory, without validation. Its stored objects are never changed in place. */
final class MemoryApi implements ClusterApi {
  private final MemoryHost host;
  private SortedMap<String, JsonObject> objects = new TreeMap<>();
  private long version;

  /**
   * @param host its interceptor also gets the requests
   */
  MemoryApi(MemoryHost host) {
    this.host = host;
  }

  private void enter() {
    try {
      host.enter("request");
    } catch (IOException unreachable) {
      throw new ApiException(503, ApiException.UNREACHABLE, unreachable.getMessage());
    }
  }

  /** Changes with every write. */
  long version() {
    return version;
  }

  /** Returns all objects by their paths. Like the next methods, this is not intercepted. */
  SortedMap<String, JsonObject> snapshot() {
    return new TreeMap<>(objects);
  }

  void restore(SortedMap<String, JsonObject> snapshot) {
    objects = new TreeMap<>(snapshot);
    version++;
  }

  /** Returns null if there is none. */
  JsonObject peek(String path) {
    return objects.get(path);
  }

  List<JsonObject> peekAll(String collection) {
    List<JsonObject> found =
        new ArrayList<>(objects.subMap(collection + "/", collection + "0").values());
    if (collection.equals(NAMESPACES)) {
      found.removeIf(object -> !"Namespace".equals(object.get("kind")));
    }
    return found;
  }

  List<JsonObject> ofKind(String kind) {
    List<JsonObject> found = new ArrayList<>();
    for (JsonObject object : objects.values()) {
      if (kind.equals(object.get("kind"))) {
        found.add(object);
      }
    }
    return found;
  }

  JsonObject add(String collection, JsonObject object) {
    JsonObject stored = object.deepCopy();
    JsonObject metadata =
        stored.ensureObject("metadata").put("uid", Long.toHexString(++version + 0x10000000));
    metadata.put("resourceVersion", Long.toString(version));
    if (objects.putIfAbsent(collection + "/" + metadata.get("name"), stored) != null) {
      throw new ApiException(409, "AlreadyExists", "it exists");
    }
    return stored;
  }

  void patch(String path, JsonObject patch) {
    JsonObject merged = MergePatch.apply(require(path).deepCopy(), patch.deepCopy());
    merged.ensureObject("metadata").put("resourceVersion", Long.toString(++version));
    objects.put(path, merged);
  }

  void remove(String path) {
    objects.remove(path);
    version++;
  }

  private JsonObject require(String path) {
    JsonObject object = objects.get(path);
    if (object == null) {
      throw new ApiException(404, "NotFound", path + " not found");
    }
    return object;
  }

  @Override
  public List<JsonObject> list(
      String collection, String fieldSelector, Predicate<JsonObject> isWanted) {
    enter();
    List<JsonObject> all =
        switch (collection) {
          case "/api/v1/pods" -> ofKind("Pod");
          case "/api/v1/persistentvolumeclaims" -> ofKind("PersistentVolumeClaim");
          default -> peekAll(collection);
        };
    if (!fieldSelector.isEmpty()) {
      String[] selector = fieldSelector.split("=", 2);
      String[] field = selector[0].split("\\.", -1);
      all.removeIf(object -> !selector[1].equals(object.stringAt(field)));
    }
    return all.stream().filter(isWanted).map(JsonObject::deepCopy).toList();
  }

  @Override
  public JsonObject get(String path) {
    enter();
    return require(path).deepCopy();
  }

  @Override
  public JsonObject create(String collection, JsonObject object) {
    enter();
    return collection.endsWith("/events") ? object : add(collection, object).deepCopy();
  }

  @Override
  public void apply(String collection, JsonObject object) {
    enter();
    String path = collection + "/" + object.stringAt("metadata", "name");
    if (objects.containsKey(path)) {
      patch(path, object);
    } else {
      add(collection, object);
    }
  }

  @Override
  public void merge(String path, JsonObject patch) {
    enter();
    for (String precondition : List.of("uid", "resourceVersion")) {
      String wanted = patch.stringAt("metadata", precondition);
      if (wanted != null && !wanted.equals(require(path).stringAt("metadata", precondition))) {
        throw new ApiException(409, "Conflict", "it has changed");
      }
    }
    patch(path, patch);
  }

  @Override
  public void put(String path, JsonObject body) {
    throw new ApiException(404, "NotFound", "no node keeps deleted volumes");
  }

  @Override
  public void delete(String path, String uid) {
    enter();
    if (objects.containsKey(path) && uid.equals(peek(path).stringAt("metadata", "uid"))) {
      remove(path);
    }
  }
}
