package kontiki.kvstore.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A consistent, read-only snapshot of all tables. Thread-safe. */
public interface EngineView extends AutoCloseable {
  byte @Nullable [] get(Table table, byte[] key);

  /** Returns the value of each key, in the same order. */
  default List<byte @Nullable []> getAll(Table table, List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    keys.forEach(key -> values.add(get(table, key)));
    return values;
  }

  /**
   * Opens a cursor over a key range.
   *
   * @param from the lower bound, inclusive
   * @param to the upper bound, exclusive, or null for none
   */
  Cursor cursor(Table table, byte[] from, byte @Nullable [] to);

  @Override
  void close();
}
