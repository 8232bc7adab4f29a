package kontiki.orchestrator.apiserver.outbound;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bounded LRU cache with a TTL for each entry. Thread-safe.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class Remembered<K, V> {
  private static final int MOST = 8_192;

  private record Answer<V>(V value, long endNanos) {}

  private final Map<K, Answer<V>> answers =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<K, Answer<V>> eldest) {
          return size() > MOST;
        }
      };

  /** Returns the value, or null if it is absent or expired. */
  public synchronized @Nullable V find(K question) {
    Answer<V> known = answers.get(question);
    if (known == null) {
      return null;
    }
    if (System.nanoTime() - known.endNanos() >= 0) {
      answers.remove(question);
      return null;
    }
    return known.value();
  }

  public synchronized void keep(K question, V answer, long nanos) {
    if (nanos > 0) {
      answers.put(question, new Answer<>(answer, System.nanoTime() + nanos));
    }
  }
}
