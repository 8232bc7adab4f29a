package kontiki.kvstore.mvcc;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the HashKV of the compact revision. As in etcd, the hash stays what it was before the
 * compaction, although most of its input is removed. The compaction entry records the previous
 * compact revision, and the compactor saves the hash before it removes anything. Members therefore
 * agree regardless of their compaction progress.
 */
final class CompactionHashStore {
  /** Maps to the compact revision and the previous compact revision. */
  private static final byte[] PREVIOUS_COMPACTION_KEY = {'B'};

  /** Maps to the compact revision and its hash. */
  private static final byte[] HASH_KEY = {'H'};

  private CompactionHashStore() {}

  /** Records the previous compact revision, as part of applying the compaction entry. */
  static void recordCompaction(WriteSet writes, long revision, long before) {
    writes.put(Table.META, PREVIOUS_COMPACTION_KEY, pair(revision, before));
  }

  /** Returns whether the hash of this compact revision has been saved. */
  static boolean isSaved(EngineView view, long revision) {
    return lookup(view, HASH_KEY, revision) != null;
  }

  /** Must run before any input of the hash is removed. Reads history up to the compact revision. */
  static void save(WriteSet writes, EngineView view, StoreState state) {
    writes.put(Table.META, HASH_KEY, pair(state.compactRevision(), of(view, state)));
  }

  /** Returns the hash of the compact revision. */
  static int of(EngineView view, StoreState state) {
    long revision = state.compactRevision();
    Long saved = lookup(view, HASH_KEY, revision);
    if (saved != null) {
      return saved.intValue();
    }
    Long before = lookup(view, PREVIOUS_COMPACTION_KEY, revision);
    // Data written by an older release does not have the previous compact revision.
    return KvHash.of(view, before == null ? state : state.withCompactRevision(before), revision);
  }

  private static byte[] pair(long revision, long value) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(revision).putLong(value).array();
  }

  private static @Nullable Long lookup(EngineView view, byte[] key, long revision) {
    byte[] pair = view.get(Table.META, key);
    return pair != null && ByteBuffer.wrap(pair).getLong() == revision
        ? ByteBuffer.wrap(pair).getLong(Long.BYTES)
        : null;
  }
}
