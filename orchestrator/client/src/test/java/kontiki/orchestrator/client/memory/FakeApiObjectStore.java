package kontiki.orchestrator.client.memory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * Stores objects with a single revision counter and a history for watches, like the real datastore.
 * Guarded by the lock of {@link MemoryApi}.
 */
final class FakeApiObjectStore {
  /** The number of events kept for watches that start in the past. Older revisions get 410. */
  static final int MAX_HISTORY = 20_000;

  private record Change(
      long revision,
      String collection,
      @Nullable Map<String, Object> before,
      @Nullable Map<String, Object> after) {}

  private record Watcher(
      String collection,
      @Nullable String namespace,
      @Nullable String labels,
      @Nullable String fields,
      FakeApiWatchStream out) {

    boolean selects(@Nullable Map<String, Object> object) {
      return object != null
          && (namespace == null
              || namespace.equals(UnstructuredMaps.text(object, "metadata", "namespace")))
          && FakeApiSelectorMatcher.labels(labels, object)
          && FakeApiSelectorMatcher.fields(fields, object);
    }
  }

  private final Map<String, TreeMap<String, Map<String, Object>>> collections = new TreeMap<>();
  private final List<Change> history = new ArrayList<>();
  private final List<Watcher> watchers = new ArrayList<>();
  private long revision;
  private long compacted;

  long revision() {
    return revision;
  }

  static String key(@Nullable String namespace, String name) {
    return namespace == null || namespace.isEmpty() ? name : namespace + "/" + name;
  }

  static String keyOf(Map<String, Object> object) {
    return key(
        UnstructuredMaps.text(object, "metadata", "namespace"),
        UnstructuredMaps.text(object, "metadata", "name"));
  }

  @Nullable Map<String, Object> get(String collection, String key) {
    return objects(collection).get(key);
  }

  List<Map<String, Object>> list(FakeApiRequestPath path) {
    Watcher selector =
        new Watcher(
            path.collection(),
            path.namespace(),
            path.query().get("labelSelector"),
            path.query().get("fieldSelector"),
            new FakeApiWatchStream());
    return objects(path.collection()).values().stream().filter(selector::selects).toList();
  }

  private TreeMap<String, Map<String, Object>> objects(String collection) {
    return collections.computeIfAbsent(collection, name -> new TreeMap<>());
  }

  /** Stores an object at the next revision and notifies the watches. */
  Map<String, Object> put(String collection, Map<String, Object> object) {
    revision++;
    Map<String, Object> stored =
        UnstructuredMaps.withMeta(object, "resourceVersion", Long.toString(revision));
    Map<String, Object> before = objects(collection).put(keyOf(stored), stored);
    publish(new Change(revision, collection, before, stored));
    return stored;
  }

  /** Removes an object. The watch event carries the revision of the removal. */
  Map<String, Object> remove(String collection, Map<String, Object> object) {
    revision++;
    objects(collection).remove(keyOf(object));
    Map<String, Object> last =
        UnstructuredMaps.withMeta(object, "resourceVersion", Long.toString(revision));
    publish(new Change(revision, collection, last, null));
    return last;
  }

  private void publish(Change change) {
    history.add(change);
    if (history.size() > MAX_HISTORY) {
      compact(history.get(history.size() / 2).revision());
    }
    watchers.removeIf(watcher -> watcher.out().isFinished());
    for (Watcher watcher : watchers) {
      dispatch(watcher, change);
    }
  }

  private static void dispatch(Watcher watcher, Change change) {
    if (!watcher.collection().equals(change.collection())) {
      return;
    }
    boolean matchedBefore = watcher.selects(change.before());
    boolean matchesNow = watcher.selects(change.after());
    if (matchesNow) {
      send(
          watcher.out(),
          matchedBefore ? "MODIFIED" : "ADDED",
          Objects.requireNonNull(change.after()));
    } else if (matchedBefore) {
      Map<String, Object> last =
          change.after() == null ? Objects.requireNonNull(change.before()) : change.after();
      send(watcher.out(), "DELETED", last);
    }
  }

  private static void send(FakeApiWatchStream out, String type, Object object) {
    Map<String, Object> event = new LinkedHashMap<>();
    event.put("type", type);
    event.put("object", object);
    byte[] json = Json.write(event);
    byte[] line = new byte[json.length + 1];
    System.arraycopy(json, 0, line, 0, json.length);
    line[json.length] = '\n';
    out.put(line);
  }

  /** Discards the history up to a revision. */
  void compact(long upTo) {
    history.removeIf(change -> change.revision() <= upTo);
    compacted = Math.max(compacted, upTo);
  }

  FakeApiWatchStream watch(FakeApiRequestPath path) {
    String from = path.query().getOrDefault("resourceVersion", "0");
    FakeApiWatchStream out = new FakeApiWatchStream();
    Watcher watcher =
        new Watcher(
            path.collection(),
            path.namespace(),
            path.query().get("labelSelector"),
            path.query().get("fieldSelector"),
            out);
    if (from.isEmpty() || from.equals("0")) {
      list(path).forEach(object -> send(out, "ADDED", object));
    } else {
      long after = Long.parseLong(from);
      if (after < compacted) {
        throw new ApiException(410, "Expired", "too old resource version: " + from);
      }
      for (Change change : history) {
        if (change.revision() > after) {
          dispatch(watcher, change);
        }
      }
    }
    watchers.add(watcher);
    return out;
  }

  /** Sends a bookmark with the current revision to every watch, as a server does periodically. */
  void bookmark() {
    for (Watcher watcher : watchers) {
      Map<String, Object> meta = new LinkedHashMap<>();
      meta.put("resourceVersion", Long.toString(revision));
      Map<String, Object> object = new LinkedHashMap<>();
      object.put("metadata", meta);
      send(watcher.out(), "BOOKMARK", object);
    }
  }

  List<FakeApiWatchStream> watches() {
    return watchers.stream().map(Watcher::out).toList();
  }
}
