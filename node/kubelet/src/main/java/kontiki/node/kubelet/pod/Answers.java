package kontiki.node.kubelet.pod;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of API server responses of one kind, checkpointed so that it survives kubelet
 * restarts. Thread-safe.
 */
final class Answers<T> {
  static final int MAX_KEPT = 1000;

  /**
   * The maximum total size. The largest entries are evicted first, so that they do not displace
   * small ones.
   */
  static final int MAX_BYTES = 8 << 20;

  private final String kind;
  private final Class<T> type;
  private final Told told;

  /** Stored as JSON, whose size is known and much smaller than that of the objects. */
  private final Map<String, Answer<byte[]>> answers = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  /** A cached value. After it expires, it is used only while the API server is unavailable. */
  record Answer<T>(T value, Instant until) {}

  Answers(String kind, Class<T> type, Told told) {
    this.kind = kind;
    this.type = type;
    this.told = told;
    told.all(kind, type).forEach((key, value) -> keep(key, value, Instant.MIN));
  }

  synchronized boolean has(String key) {
    return answers.containsKey(key);
  }

  synchronized boolean isFresh(String key, Instant now) {
    Answer<byte[]> kept = answers.get(key);
    return kept != null && now.isBefore(kept.until);
  }

  synchronized @Nullable Answer<T> get(String key) {
    Answer<byte[]> kept = answers.get(key);
    return kept == null ? null : new Answer<>(Json.read(kept.value, type), kept.until);
  }

  synchronized void put(String key, T value, Instant until) {
    told.put(kind, key, value);
    keep(key, value, until);
  }

  private void keep(String key, T value, Instant until) {
    byte[] json = Json.write(value);
    Answer<byte[]> replaced = answers.put(key, new Answer<>(json, until));
    bytes += json.length - (replaced == null ? 0 : replaced.value.length);
    while (bytes > MAX_BYTES) {
      remove(
          Collections.max(
                  answers.entrySet(),
                  Comparator.comparingInt(entry -> entry.getValue().value.length))
              .getKey());
    }
    if (answers.size() > MAX_KEPT) {
      remove(answers.keySet().iterator().next());
    }
  }

  synchronized void remove(String key) {
    Answer<byte[]> removed = answers.remove(key);
    if (removed != null) {
      bytes -= removed.value.length;
      told.remove(kind, key);
    }
  }

  /** Marks the matching entries as expired, so that they are fetched again before use. */
  synchronized void outdate(Predicate<String> keys) {
    answers.replaceAll((key, old) -> keys.test(key) ? new Answer<>(old.value, Instant.MIN) : old);
  }
}
