package kontiki.orchestrator.client.internal.json;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The most recently decoded values, so that equal values are built once and share their memory. A
 * scalar is identified by its JSON, and any other value by the identities of its parts.
 *
 * <p>Thread-safe without locks: entries are immutable, and a race only loses one.
 */
final class SharedValues {
  private static final int BITS = 13;

  private final @Nullable Entry[] slots = new Entry[1 << BITS];

  /** The key is a byte array of JSON or an array of parts. */
  private record Entry(int hash, ModelType type, Object key, Object value) {}

  /** Returns the value whose key equals this range of the given array, or null. */
  @Nullable Object find(int hash, ModelType type, Object key, int from, int to) {
    int first = slot(hash);
    for (int slot = first; slot <= first + 1; slot++) {
      Entry entry = slots[slot];
      if (entry != null
          && entry.hash == hash
          && entry.type == type
          && isSameKey(entry.key, key, from, to)) {
        if (slot != first) {
          moveToFront(first, entry);
        }
        return entry.value;
      }
    }
    return null;
  }

  void add(int hash, ModelType type, Object key, Object value) {
    moveToFront(slot(hash), new Entry(hash, type, key, value));
  }

  private void moveToFront(int first, Entry entry) {
    slots[first + 1] = slots[first];
    slots[first] = entry;
  }

  /** Each hash has two slots, so that a value that occurs once does not evict a frequent one. */
  private static int slot(int hash) {
    return ((hash * 0x9E3779B9) >>> (Integer.SIZE - BITS)) & ~1;
  }

  private static boolean isSameKey(Object known, Object key, int from, int to) {
    if (known instanceof byte[] json) {
      return key instanceof byte[] other && Arrays.equals(json, 0, json.length, other, from, to);
    }
    Object[] parts = (Object[]) known;
    if (!(key instanceof Object[] others) || parts.length != to - from) {
      return false;
    }
    for (int i = 0; i < parts.length; i++) {
      if (parts[i] != others[from + i]) {
        return false;
      }
    }
    return true;
  }
}
