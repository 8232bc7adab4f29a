package kontiki.kvstore.mvcc;

import java.nio.ByteBuffer;
import kontiki.kvstore.api.pb.KeyValue;

/**
 * A version of a key in the format of etcd's database.
 *
 * @param name the revision key of 17 bytes: the main revision (8), '_' and the sub revision (8),
 *     followed by 't' for a tombstone
 * @param value a serialized KeyValue; for a tombstone only the key is set
 */
public record HistoryRecord(byte[] name, byte[] value) {
  private static final int NAME_BYTES = 17;

  static HistoryRecord of(StoredVersion version) {
    Revision revision = version.revision();
    return version.isTombstone()
        ? of(version.keyValue(), revision.sub(), true)
        : new HistoryRecord(
            name(revision.main(), revision.sub(), false), version.encodedKeyValue().toByteArray());
  }

  /**
   * Returns the record of a change.
   *
   * @param kv the key-value, with its mod revision set
   * @param sub the sub revision, starting at 0
   */
  public static HistoryRecord of(KeyValue kv, long sub, boolean tombstone) {
    KeyValue content = tombstone ? KeyValue.newBuilder().setKey(kv.getKey()).build() : kv;
    return new HistoryRecord(name(kv.getModRevision(), sub, tombstone), content.toByteArray());
  }

  private static byte[] name(long main, long sub, boolean tombstone) {
    ByteBuffer name = ByteBuffer.allocate(NAME_BYTES + (tombstone ? 1 : 0));
    name.putLong(main).put((byte) '_').putLong(sub);
    if (tombstone) {
      name.put((byte) 't');
    }
    return name.array();
  }
}
