package kontiki.kvstore.mvcc;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's counters, which are written with every entry.
 *
 * @param appliedIndex the raft index of the last applied entry, or -1 before the first
 * @param appliedTerm the term of that entry
 * @param revision the store revision; 1 before the first change
 * @param compactRevision the oldest readable revision, or -1 before the first compaction
 * @param timeMillis the latest time in any entry, in Unix milliseconds
 * @param keys the number of keys, or {@link #UNCOUNTED} if an older release wrote the state
 */
public record StoreState(
    long appliedIndex,
    long appliedTerm,
    long revision,
    long compactRevision,
    long timeMillis,
    long keys) {
  public static final StoreState INITIAL = new StoreState(-1, 0, 1, -1, 0, 0);

  static final long UNCOUNTED = -1;

  static final byte[] KEY = {'S'};

  /** The first byte in on-disk formats 1 to 6. Those releases refuse any other. */
  private static final byte FORMAT_6 = 1;

  private static final byte FORMAT = 7;

  /** Returns whether only earlier releases have written to the data. */
  static boolean isFormat6(EngineView view) {
    byte @Nullable [] bytes = view.get(Table.META, KEY);
    return bytes != null && bytes[0] == FORMAT_6;
  }

  byte[] encode() {
    return ByteBuffer.allocate(1 + 6 * Long.BYTES)
        .put(FORMAT)
        .putLong(appliedIndex)
        .putLong(appliedTerm)
        .putLong(revision)
        .putLong(compactRevision)
        .putLong(timeMillis)
        .putLong(keys)
        .array();
  }

  static StoreState read(EngineView view) {
    byte @Nullable [] bytes = view.get(Table.META, KEY);
    if (bytes == null) {
      return INITIAL;
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    byte format = buffer.get();
    if (format != FORMAT && format != FORMAT_6) {
      throw new IllegalStateException(
          "the store's data has format "
              + format
              + ", but this version reads format "
              + FORMAT
              + ": use the version that wrote it");
    }
    return new StoreState(
        buffer.getLong(),
        buffer.getLong(),
        buffer.getLong(),
        buffer.getLong(),
        buffer.getLong(),
        buffer.hasRemaining() ? buffer.getLong() : UNCOUNTED);
  }

  StoreState withRevision(long newRevision, long newKeys) {
    return new StoreState(
        appliedIndex, appliedTerm, newRevision, compactRevision, timeMillis, newKeys);
  }

  StoreState withCompactRevision(long newCompactRevision) {
    return new StoreState(
        appliedIndex, appliedTerm, revision, newCompactRevision, timeMillis, keys);
  }

  /** Returns this state with the key count filled in, counting the keys if necessary. */
  StoreState withKeyCount(EngineView view) {
    if (keys != UNCOUNTED) {
      return this;
    }
    long found = 0;
    try (Cursor cursor = view.cursor(Table.LATEST, new byte[0], null)) {
      for (; cursor.valid(); cursor.next()) {
        found++;
      }
    }
    return withRevision(revision, found);
  }

  StoreState applied(long index, long term, long time) {
    return new StoreState(index, term, revision, compactRevision, Math.max(timeMillis, time), keys);
  }
}
