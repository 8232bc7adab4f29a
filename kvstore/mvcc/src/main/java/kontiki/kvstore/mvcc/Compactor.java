package kontiki.kvstore.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Removes compacted versions in bounded batches, concurrently with applying commands. Progress is
 * local to each member and is stored in {@link Table#META} under {@code 'C'} (the next revision to
 * examine and the last completed target). Batches are idempotent, so repeating one after a crash is
 * harmless. The first step reads the whole history, for {@link CompactionHashStore}. Not
 * thread-safe.
 */
public final class Compactor {
  private static final byte[] PROGRESS = {'C'};
  private static final int MAX_STEP_BYTES = 4 << 20;

  private final Engine engine;
  private long removed;

  public Compactor(Engine engine) {
    this.engine = engine;
  }

  /**
   * Processes up to {@code maxRecords} history records.
   *
   * @return true if nothing is left to remove
   */
  public boolean step(int maxRecords) {
    try (EngineView view = engine.view()) {
      StoreState state = StoreState.read(view);
      long target = state.compactRevision();
      byte[] progress = view.get(Table.META, PROGRESS);
      byte[] from =
          progress == null ? Revision.NONE.encode() : Arrays.copyOf(progress, Revision.BYTES);
      long finished = progress == null ? 0 : ByteBuffer.wrap(progress).getLong(Revision.BYTES);
      if (target <= finished) {
        return true;
      }
      if (!CompactionHashStore.isSaved(view, target)) {
        WriteSet hash = new WriteSet();
        CompactionHashStore.save(hash, view, state);
        engine.write(hash);
        return false;
      }
      return remove(view, from, finished, target, maxRecords);
    }
  }

  /** Returns the number of versions and tombstones that this compactor has removed. */
  public long removed() {
    return removed;
  }

  private boolean remove(EngineView view, byte[] from, long before, long target, int maxRecords) {
    WriteSet writes = new WriteSet();
    byte[] end = new Revision(target + 1, 0).encode();
    boolean finished;
    try (Cursor cursor = view.cursor(Table.HISTORY, from, end)) {
      for (int i = 0;
          i < maxRecords && cursor.valid() && writes.heapBytes() < MAX_STEP_BYTES;
          i++, cursor.next()) {
        remove(writes, StoredVersion.parse(cursor.value()), target);
      }
      finished = !cursor.valid();
      // A tombstone at the target revision can still be watched, so the next compaction starts
      // there.
      byte[] next = finished ? new Revision(target, 0).encode() : cursor.key();
      writes.put(
          Table.META,
          PROGRESS,
          ByteBuffer.allocate(Revision.BYTES + Long.BYTES)
              .put(next)
              .putLong(finished ? target : before)
              .array());
    }
    engine.write(writes);
    return finished;
  }

  private void remove(WriteSet writes, StoredVersion version, long target) {
    Revision previous = version.previous();
    if (!previous.equals(Revision.NONE)) {
      writes.delete(Table.HISTORY, previous.encode());
      removed++;
      writes.delete(
          Table.SUPERSEDED, new MvccOldVersionKey(version.key().toByteArray(), previous).encode());
    }
    if (version.isTombstone() && version.revision().main() < target) {
      writes.delete(Table.HISTORY, version.revision().encode());
      removed++;
    }
  }
}
