package kontiki.orchestrator.dashboard.cluster;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the results of slow requests for a while, so that polling pages do not repeat them. Callers
 * of one key share one load. A load that fails is not kept. Thread-safe.
 */
public final class ExpiringCache<K, V> {
  private final InstantSource clock;
  private final Duration lifetime;
  private final int maxEntries;
  private final Map<K, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

  private static final class Entry<V> {
    private final ReentrantLock loading = new ReentrantLock();
    private @Nullable V value;
    private Instant expires = Instant.MIN;
  }

  /** The lifetime starts when a load has finished. */
  public ExpiringCache(InstantSource clock, Duration lifetime, int maxEntries) {
    this.clock = clock;
    this.lifetime = lifetime;
    this.maxEntries = maxEntries;
  }

  public V get(K key, Supplier<V> loader) {
    Entry<V> entry = entry(key);
    entry.loading.lock();
    try {
      if (entry.value == null || !clock.instant().isBefore(entry.expires)) {
        entry.value = loader.get();
        entry.expires = clock.instant().plus(lifetime);
      }
      return entry.value;
    } finally {
      entry.loading.unlock();
    }
  }

  public synchronized void clear() {
    entries.clear();
  }

  private synchronized Entry<V> entry(K key) {
    Entry<V> entry = entries.computeIfAbsent(key, _ -> new Entry<>());
    if (entries.size() > maxEntries) {
      entries.remove(entries.keySet().iterator().next());
    }
    return entry;
  }
}
