package kontiki.orchestrator.apiserver.outbound;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A bounded LRU cache with a TTL for each entry. Thread-safe. */
public final class TtlCache<K, V> {
  private static final int MAX_ENTRIES = 8_192;

  private record CacheEntry<V>(V value, long expiryNanos) {}

  private final Map<K, CacheEntry<V>> entries =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<K, CacheEntry<V>> eldest) {
          return size() > MAX_ENTRIES;
        }
      };

  /** Returns the value, or null if it is absent or expired. */
  public synchronized @Nullable V get(K key) {
    CacheEntry<V> entry = entries.get(key);
    if (entry == null) {
      return null;
    }
    if (System.nanoTime() - entry.expiryNanos() >= 0) {
      entries.remove(key);
      return null;
    }
    return entry.value();
  }

  public synchronized void put(K key, V value, long ttlNanos) {
    if (ttlNanos > 0) {
      entries.put(key, new CacheEntry<>(value, System.nanoTime() + ttlNanos));
    }
  }
}
