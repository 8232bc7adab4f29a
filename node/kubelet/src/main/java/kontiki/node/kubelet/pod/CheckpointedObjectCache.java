package kontiki.node.kubelet.pod;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/** A thread-safe LRU cache of API responses of one kind, checkpointed across kubelet restarts. */
final class CheckpointedObjectCache<T> {
  static final int MAX_ENTRIES = 1000;

  /** The maximum total size. The largest entries are evicted first, to protect small ones. */
  static final int MAX_BYTES = 8 << 20;

  private final String kind;
  private final Class<T> type;
  private final PodCheckpointStore checkpoints;

  /** Stored as JSON, whose size is known and much smaller than that of the objects. */
  private final Map<String, CachedValue<byte[]>> entries = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  /** A cached value. After it expires, it is used only while the API server is unavailable. */
  record CachedValue<T>(T value, Instant expiresAt) {}

  CheckpointedObjectCache(String kind, Class<T> type, PodCheckpointStore checkpoints) {
    this.kind = kind;
    this.type = type;
    this.checkpoints = checkpoints;
    checkpoints.all(kind, type).forEach((key, value) -> store(key, value, Instant.MIN));
  }

  synchronized boolean has(String key) {
    return entries.containsKey(key);
  }

  synchronized boolean isFresh(String key, Instant now) {
    CachedValue<byte[]> cached = entries.get(key);
    return cached != null && now.isBefore(cached.expiresAt);
  }

  synchronized @Nullable CachedValue<T> get(String key) {
    CachedValue<byte[]> cached = entries.get(key);
    return cached == null
        ? null
        : new CachedValue<>(Json.read(cached.value, type), cached.expiresAt);
  }

  /** Returns the smallest values of these keys that together fit the limit, even expired ones. */
  synchronized List<T> smallest(Set<String> keys, int maxBytes) {
    List<byte[]> found =
        keys.stream()
            .flatMap(key -> Stream.ofNullable(entries.get(key)))
            .map(CachedValue::value)
            .sorted(Comparator.comparingInt(json -> json.length))
            .toList();
    List<T> values = new ArrayList<>();
    int total = 0;
    for (byte[] json : found) {
      total += json.length;
      if (total <= maxBytes) {
        values.add(Json.read(json, type));
      }
    }
    return values;
  }

  synchronized void put(String key, T value, Instant expiresAt) {
    checkpoints.put(kind, key, value);
    store(key, value, expiresAt);
  }

  private void store(String key, T value, Instant expiresAt) {
    byte[] json = Json.write(value);
    CachedValue<byte[]> replaced = entries.put(key, new CachedValue<>(json, expiresAt));
    bytes += json.length - (replaced == null ? 0 : replaced.value.length);
    while (bytes > MAX_BYTES) {
      remove(
          Collections.max(
                  entries.entrySet(),
                  Comparator.comparingInt(entry -> entry.getValue().value.length))
              .getKey());
    }
    if (entries.size() > MAX_ENTRIES) {
      remove(entries.keySet().iterator().next());
    }
  }

  synchronized void remove(String key) {
    CachedValue<byte[]> removed = entries.remove(key);
    if (removed != null) {
      bytes -= removed.value.length;
      checkpoints.remove(kind, key);
    }
  }

  /**
   * Removes the entries that are not in use. The keys in use are computed without the lock, and an
   * entry that is stored or invalidated meanwhile stays, because a new pod may need it.
   */
  void retain(Supplier<Predicate<String>> keysInUse) {
    Map<String, CachedValue<byte[]>> before;
    synchronized (this) {
      before = new HashMap<>(entries);
    }
    if (!before.isEmpty()) {
      before.keySet().removeIf(keysInUse.get());
      before.forEach(this::removeIfUnchanged);
    }
  }

  private synchronized void removeIfUnchanged(String key, CachedValue<byte[]> before) {
    if (before.equals(entries.get(key))) {
      remove(key);
    }
  }

  /** Marks the matching entries as expired, so that they are fetched again before use. */
  synchronized void invalidate(Predicate<String> keys) {
    entries.replaceAll(
        (key, old) -> keys.test(key) ? new CachedValue<>(old.value, Instant.MIN) : old);
  }
}
