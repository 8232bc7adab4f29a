package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the history, the index and the leases' keys consistent as versions are added or undone. */
final class VersionTables {
  private VersionTables() {}

  /** Adds a put or a tombstone, which replaces {@code old} if the key exists. */
  static void add(WriteSet writes, StoredVersion version, @Nullable IndexEntry old) {
    byte[] key = version.key().toByteArray();
    byte[] revision = version.revision().encode();
    writes.put(Table.HISTORY, revision, version.bytes());
    if (version.isTombstone()) {
      writes.delete(Table.LATEST, key);
    } else {
      writes.put(Table.LATEST, key, IndexEntry.of(version).encode());
    }
    if (old != null) {
      byte[] oldKey = new MvccOldVersionKey(key, old.revision()).encode();
      writes.put(Table.SUPERSEDED, oldKey, old.encodeAfter(revision));
    }
    LeaseTable.move(writes, version.key(), old == null ? 0 : old.lease(), version.lease());
  }

  /** Reads a version that the index refers to. */
  static StoredVersion read(EngineView view, Revision revision) {
    return parse(view.get(Table.HISTORY, revision.encode()), revision);
  }

  static StoredVersion parse(byte @Nullable [] stored, Revision revision) {
    if (stored == null) {
      throw new IllegalStateException("the history is missing revision " + revision);
    }
    return StoredVersion.parse(stored);
  }

  /** Decodes a value of {@link Table#SUPERSEDED}, which in format 6 is only the successor. */
  static IndexEntry superseded(EngineView view, MvccOldVersionKey old, byte[] value) {
    ByteString key = UnsafeByteOperations.unsafeWrap(old.key());
    return value.length == Revision.BYTES
        ? IndexEntry.of(read(view, old.revision())).withKey(key)
        : IndexEntry.decode(key, value, Revision.BYTES);
  }

  /**
   * Undoes all versions after {@code revision}, with bounded memory. If only some of its writes
   * become durable, another call finishes the job.
   */
  static void undoAfter(long revision, PendingWrites pending) {
    byte[] from = new Revision(revision + 1, 0).encode();
    while (true) {
      List<StoredVersion> batch = new ArrayList<>();
      long bytes = 0;
      try (Cursor cursor = pending.view().cursor(Table.HISTORY, from, null)) {
        for (; cursor.valid() && bytes < pending.batchBytes(); cursor.next()) {
          batch.add(StoredVersion.parse(cursor.value()));
          bytes += batch.getLast().bytes().length + IndexEntry.OBJECT_BYTES;
        }
      }
      if (batch.isEmpty()) {
        return;
      }
      for (StoredVersion version : batch) {
        undo(version, revision, pending.view(), pending.writes());
        pending.spillIfLarge();
      }
      from = batch.getLast().revision().encode();
    }
  }

  private static void undo(StoredVersion version, long keep, EngineView view, WriteSet writes) {
    byte[] key = version.key().toByteArray();
    IndexEntry latest = IndexEntry.latest(view, version.key());
    if (latest != null && latest.revision().main() > keep) {
      writes.delete(Table.LATEST, key);
      LeaseTable.move(writes, version.key(), latest.lease(), 0);
    }
    Revision previous = version.previous();
    if (!previous.equals(Revision.NONE)) {
      MvccOldVersionKey oldKey = new MvccOldVersionKey(key, previous);
      if (previous.main() <= keep) {
        byte[] value = view.get(Table.SUPERSEDED, oldKey.encode());
        if (value == null) {
          throw new IllegalStateException("the index is missing revision " + previous);
        }
        IndexEntry old = superseded(view, oldKey, value);
        writes.put(Table.LATEST, key, old.encode());
        LeaseTable.move(writes, version.key(), 0, old.lease());
      }
      writes.delete(Table.SUPERSEDED, oldKey.encode());
    }
    writes.delete(Table.HISTORY, version.revision().encode());
  }
}
