package kontiki.kvstore.mvcc;

import java.util.LinkedHashMap;
import kontiki.kvstore.api.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how many keys follow a page. Each response has the count of its whole range, so a list
 * would otherwise scan the remaining keys again for each page. A count at a revision never changes.
 * Thread-safe.
 */
final class PageCountCache {
  private static final int MAX_ENTRIES = 256;
  private static final int MAX_KEY_BYTES = 2 << 10;

  private record Key(KeyRange range, long revision) {}

  private final LinkedHashMap<Key, Long> counts = new LinkedHashMap<>();

  synchronized @Nullable Long get(KeyRange range, long revision) {
    return counts.get(new Key(range, revision));
  }

  synchronized void put(KeyRange range, long revision, long count) {
    if (count == 0 || range.key().size() + range.end().size() > MAX_KEY_BYTES) {
      return;
    }
    counts.put(new Key(range, revision), count);
    if (counts.size() > MAX_ENTRIES) {
      counts.pollFirstEntry();
    }
  }
}
