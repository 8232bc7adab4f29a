package kontiki.kvstore.mvcc;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import kontiki.kvstore.api.KeyRange;

/**
 * Computes etcd's HashKV, with which members compare their histories. It is a CRC32C over {@code
 * "key"} and then, for each version up to the requested revision, its 17-byte revision key (8 main,
 * '_', 8 sub, plus 't' for a tombstone) and its KeyValue. At or below the compact revision, it
 * skips tombstones and includes only the versions that a compaction at the requested revision would
 * keep. The hash therefore depends neither on a member's compaction progress nor on the tombstone
 * rules of the etcd release.
 */
final class KvHash {
  private static final byte[] BUCKET = "key".getBytes(StandardCharsets.US_ASCII);

  private KvHash() {}

  static int of(EngineView view, StoreState state, long revision) {
    RangeScan.checkRevision(state, revision);
    long last = revision <= 0 ? state.revision() : revision;
    long keptUpTo =
        state.compactRevision() > 0 && hasKeys(view, last) ? last : state.compactRevision();
    SupersededVersions superseded = new SupersededVersions(view, state.compactRevision(), keptUpTo);
    CRC32C crc = new CRC32C();
    crc.update(BUCKET);
    byte[] end = new Revision(last + 1, 0).encode();
    try (Cursor cursor = view.cursor(Table.HISTORY, Revision.NONE.encode(), end)) {
      for (; cursor.valid(); cursor.next()) {
        StoredVersion version = StoredVersion.parse(cursor.value());
        if (version.revision().main() > state.compactRevision()
            || !(version.isTombstone() || superseded.contains(version))) {
          HistoryRecord record = HistoryRecord.of(version);
          crc.update(record.name());
          crc.update(record.value());
        }
      }
    }
    return (int) crc.getValue();
  }

  /**
   * Returns the hash of the KeyValues that were current at {@code revision}, in key order. All but
   * their values comes from the index, so that the hash covers it.
   */
  static int ofKeys(EngineView view, StoreState state, long revision) {
    CRC32C crc = new CRC32C();
    ValueLoader values =
        new ValueLoader(
            view,
            (entry, stored) ->
                crc.update(
                    entry.keyOnly().toBuilder().setValue(stored.value()).build().toByteArray()));
    long at = revision >= state.revision() ? IndexIterator.HEAD : revision;
    try (IndexIterator keys = new IndexIterator(view, KeyRange.all(), at)) {
      for (IndexEntry entry; (entry = keys.next()) != null; ) {
        values.add(entry);
      }
    }
    values.finish();
    return (int) crc.getValue();
  }

  /**
   * Without keys etcd's keep set is empty, so it skips only versions that are already removed. The
   * revision is explicit, because the compactor's view may have a part of the next entry.
   */
  private static boolean hasKeys(EngineView view, long revision) {
    try (IndexIterator keys = new IndexIterator(view, KeyRange.all(), revision)) {
      return keys.findsAny();
    }
  }
}
