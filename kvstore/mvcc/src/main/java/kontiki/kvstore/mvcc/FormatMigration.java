package kontiki.kvstore.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts data from format 6, which has each live value in {@link Table#LATEST} too, to format 7.
 * Format 7 reads both kinds of record in any mix, so the migration runs in bounded steps while the
 * store serves, and can stop at any point. {@link Table#META} has the next key to convert under
 * {@code 'V'}. Not thread-safe.
 */
public final class FormatMigration {
  static final byte[] PROGRESS = {'V'};
  private static final int STEP_BYTES = 2 << 20;

  /** RocksDB rewrites up to two files that are only partly converted. */
  private static final long MAX_REWRITE_BYTES = 128 << 20;

  private final MvccStore store;
  private long keysDone;

  public FormatMigration(MvccStore store) {
    this.store = store;
  }

  /** Returns whether values may still be stored twice. */
  public boolean isPending() {
    try (EngineView view = store.engine().view()) {
      return StoreState.isFormat6(view) || view.get(Table.META, PROGRESS) != null;
    }
  }

  /** Returns the disk space that the remaining steps need. Reads all keys that are left. */
  public long requiredBytes() {
    long indexBytes = 0;
    try (EngineView view = store.engine().view();
        Cursor cursor = view.cursor(Table.LATEST, nextKey(view), null)) {
      for (; cursor.valid(); cursor.next()) {
        indexBytes += cursor.key().length + IndexEntry.MAX_BYTES;
      }
    }
    // The index is written once by a flush, and again by a compaction.
    return 2 * indexBytes + Math.min(store.engine().sizeBytes() / 2, MAX_REWRITE_BYTES);
  }

  /** Converts some keys, between two entries. Returns true once all are converted. */
  public boolean step() {
    return store.betweenEntries(this::convert);
  }

  /** Returns the number of keys that the steps of this object have passed. */
  public long keysDone() {
    return keysDone;
  }

  /** Frees the space of the old records, after the last step. May take a long time. */
  public void finish() {
    store.releaseOldData();
    store.engine().reclaim(Table.LATEST);
    WriteSet writes = new WriteSet();
    writes.delete(Table.META, PROGRESS);
    store.engine().write(writes);
    store.engine().flush();
  }

  /** Makes earlier releases refuse the data. Must precede the first record in format 7. */
  static void begin(Engine engine, StoreState state) {
    WriteSet writes = new WriteSet();
    writes.put(Table.META, StoreState.KEY, state.encode());
    writes.put(Table.META, PROGRESS, new byte[0]);
    engine.write(writes);
  }

  private boolean convert() {
    WriteSet writes = new WriteSet();
    boolean finished;
    try (EngineView view = store.engine().view();
        Cursor cursor = view.cursor(Table.LATEST, nextKey(view), null)) {
      for (long bytes = 0; cursor.valid() && bytes < STEP_BYTES; cursor.next()) {
        byte[] key = cursor.key();
        byte[] value = cursor.value();
        keysDone++;
        bytes += key.length + value.length + IndexEntry.OBJECT_BYTES;
        if (IndexEntry.isWholeVersion(value)) {
          writes.put(Table.LATEST, key, IndexEntry.of(StoredVersion.parse(value)).encode());
        }
        writes.put(Table.META, PROGRESS, Arrays.copyOf(key, key.length + 1));
      }
      finished = !cursor.valid();
    }
    store.engine().write(writes);
    return finished;
  }

  private static byte[] nextKey(EngineView view) {
    byte @Nullable [] next = view.get(Table.META, PROGRESS);
    return next == null ? new byte[0] : next;
  }
}
