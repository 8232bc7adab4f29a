package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An informer's indexed object cache. Only the informer's thread writes to it; any thread may read.
 * Returned objects are shared and must not be modified: copy them first with their builder or
 * {@link Json#copy}. Returned lists are snapshots.
 *
 * <p>Controllers start although the API server cannot list some kind because of an unreadable
 * object. Reading that kind's store in a {@link WorkLoop} then throws the list's ApiException, so
 * that no controller concludes that the objects do not exist.
 */
public final class Store<T extends HasMetadata> {
  private static final Logger LOG = LoggerFactory.getLogger(Store.class);

  private final Map<String, Function<T, List<String>>> indexers = new LinkedHashMap<>();
  private final Map<String, T> byKey = new LinkedHashMap<>();
  private final Map<String, Map<String, Map<String, T>>> indexes = new LinkedHashMap<>();
  private final Map<String, UnreadableObject> unreadable = new LinkedHashMap<>();
  private @Nullable List<T> snapshot;
  private volatile @Nullable ApiException listError;

  Store() {
    addIndex(Indexes.NAMESPACE, object -> List.of(namespace(object)));
  }

  /** Adds an index to an empty store, unless one with this name exists. */
  synchronized void addIndex(String name, Function<T, List<String>> keys) {
    if (!byKey.isEmpty()) {
      throw new IllegalStateException("indexes must be added before the first object");
    }
    indexers.putIfAbsent(name, keys);
    indexes.putIfAbsent(name, new LinkedHashMap<>());
  }

  /** Returns {@code namespace/name}, or {@code name} for a cluster-scoped object. */
  public static String key(HasMetadata object) {
    return key(object.getMetadata().getNamespace(), object.getMetadata().getName());
  }

  public static String key(@Nullable String namespace, String name) {
    return namespace == null || namespace.isEmpty() ? name : namespace + "/" + name;
  }

  /** Returns the namespace of a key, or an empty string if it has none. */
  public static String namespaceOf(String key) {
    int slash = key.indexOf('/');
    return slash < 0 ? "" : key.substring(0, slash);
  }

  public static String nameOf(String key) {
    return key.substring(key.indexOf('/') + 1);
  }

  public synchronized Optional<T> get(String key) {
    requireListed();
    return Optional.ofNullable(byKey.get(key));
  }

  public Optional<T> get(String namespace, String name) {
    return get(key(namespace, name));
  }

  /** Returns a snapshot of all objects. The same list is returned until the store changes. */
  public synchronized List<T> list() {
    requireListed();
    List<T> found = snapshot;
    if (found == null) {
      found = List.copyOf(byKey.values());
      snapshot = found;
    }
    return found;
  }

  public List<T> inNamespace(String namespace) {
    return byIndex(Indexes.NAMESPACE, namespace);
  }

  /**
   * Returns the objects with the given index key.
   *
   * @throws IllegalArgumentException if the informer does not have that index
   */
  public synchronized List<T> byIndex(String index, String key) {
    requireListed();
    Map<String, Map<String, T>> found = indexes.get(index);
    if (found == null) {
      throw new IllegalArgumentException(
          "unknown index " + index + "; the store has " + indexes.keySet());
    }
    Map<String, T> objects = found.get(key);
    return objects == null ? List.of() : List.copyOf(objects.values());
  }

  /**
   * Returns the objects that reference this owner, ignoring references from other namespaces.
   *
   * @throws IllegalArgumentException if the informer does not have the index {@link Indexes#OWNER}
   */
  public List<T> ownedBy(HasMetadata owner) {
    return byIndex(Indexes.OWNER, owner.getMetadata().getUid()).stream()
        .filter(object -> Owners.canOwn(owner, object))
        .toList();
  }

  /**
   * Returns the objects whose current version cannot be decoded. The other methods return their
   * last readable version, if there was one.
   */
  public synchronized List<UnreadableObject> unreadable() {
    return List.copyOf(unreadable.values());
  }

  /** Returns the entry of {@link #unreadable()} with this key. */
  public synchronized Optional<UnreadableObject> unreadable(String key) {
    return Optional.ofNullable(unreadable.get(key));
  }

  synchronized void putUnreadable(UnreadableObject object) {
    unreadable.put(object.key(), object);
  }

  public synchronized int size() {
    requireListed();
    return byKey.size();
  }

  /** Sets the StoreReadError that prevents the first list, or null once that list is stored. */
  void setListError(@Nullable ApiException error) {
    listError = error;
  }

  boolean hasListError() {
    return listError != null;
  }

  private void requireListed() {
    ApiException error = listError;
    if (error != null && WorkLoop.isReconciling()) {
      throw error;
    }
  }

  /** Stores an object and returns its previous version, or null. */
  synchronized @Nullable T put(T object) {
    String key = key(object);
    unreadable.remove(key);
    T old = byKey.put(key, object);
    if (old != null) {
      unindex(key, old);
    }
    index(key, object);
    snapshot = null;
    return old;
  }

  synchronized @Nullable T remove(String key) {
    unreadable.remove(key);
    T old = byKey.remove(key);
    if (old != null) {
      unindex(key, old);
      snapshot = null;
    }
    return old;
  }

  /** Returns the stored keys that are not in the given collection. */
  synchronized List<String> keysWithout(Collection<String> present) {
    return Stream.concat(byKey.keySet().stream(), unreadable.keySet().stream())
        .filter(key -> !present.contains(key))
        .distinct()
        .toList();
  }

  private void index(String key, T object) {
    indexers.forEach((name, keys) -> {
      Map<String, Map<String, T>> index = indexes.get(name);
      if (index != null) {
        for (String indexKey : indexKeys(name, keys, object)) {
          index.computeIfAbsent(indexKey, k -> new LinkedHashMap<>()).put(key, object);
        }
      }
    });
  }

  private void unindex(String key, T object) {
    indexers.forEach((name, keys) -> {
      Map<String, Map<String, T>> index = indexes.get(name);
      if (index != null) {
        for (String indexKey : indexKeys(name, keys, object)) {
          Map<String, T> objects = index.get(indexKey);
          if (objects != null) {
            objects.remove(key);
            if (objects.isEmpty()) {
              index.remove(indexKey);
            }
          }
        }
      }
    });
  }

  /** If an index function throws, the object is omitted from that index only. */
  private List<String> indexKeys(String index, Function<T, List<String>> keys, T object) {
    try {
      return keys.apply(object);
    } catch (RuntimeException e) {
      LOG.error("index={} key={} event=index-failed", index, key(object), e);
      return List.of();
    }
  }

  private static String namespace(HasMetadata object) {
    String found = object.getMetadata().getNamespace();
    return found == null ? "" : found;
  }
}
