package kontiki.kvstore.mvcc;

import org.jspecify.annotations.Nullable;

/** A consistent, read-only snapshot of all tables. Thread-safe. */
public interface EngineView extends AutoCloseable {
  byte @Nullable [] get(Table table, byte[] key);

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
