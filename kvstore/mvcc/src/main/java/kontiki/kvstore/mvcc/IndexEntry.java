package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import kontiki.kvstore.api.pb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Everything about one version of a key except its value, which is only in {@link Table#HISTORY}.
 * Stored as a tag byte and the numbers as varints. The key is the table's key.
 *
 * @param keyValueBytes the size of the serialized KeyValue, including its value
 */
record IndexEntry(
    ByteString key,
    Revision revision,
    long createRevision,
    long version,
    long lease,
    int keyValueBytes) {
  /** Differs from the first byte of a {@link StoredVersion}, which format 6 has in its place. */
  private static final byte TAG = 2;

  static final int MAX_BYTES = 1 + 6 * 10;

  /** An estimate of the heap that an entry needs besides its key. */
  static final int OBJECT_BYTES = 144;

  static IndexEntry of(StoredVersion stored) {
    return new IndexEntry(
        stored.key(),
        stored.revision(),
        stored.createRevision(),
        stored.version(),
        stored.lease(),
        StoredVersion.keyValueBytes(stored.bytes().length));
  }

  /** Returns the latest version of a key, or null if the key does not exist. */
  static @Nullable IndexEntry latest(EngineView view, ByteString key) {
    byte[] bytes = view.get(Table.LATEST, key.toByteArray());
    return bytes == null ? null : decode(key, bytes, 0);
  }

  /** Returns whether a value of {@link Table#LATEST} is a whole version, as in format 6. */
  static boolean isWholeVersion(byte[] bytes) {
    return bytes[0] != TAG;
  }

  static IndexEntry decode(ByteString key, byte[] bytes, int offset) {
    if (offset == 0 && isWholeVersion(bytes)) {
      return of(StoredVersion.parse(bytes)).withKey(key);
    }
    CodedInputStream in =
        CodedInputStream.newInstance(bytes, offset + 1, bytes.length - offset - 1);
    try {
      Revision revision = new Revision(in.readInt64(), in.readInt32());
      return new IndexEntry(
          key, revision, in.readInt64(), in.readInt64(), in.readInt64(), in.readInt32());
    } catch (IOException e) {
      throw new UncheckedIOException("an index entry is damaged", e);
    }
  }

  /** Replaces a key that is a slice of a whole version, so that the value can be freed. */
  IndexEntry withKey(ByteString equalKey) {
    return new IndexEntry(equalKey, revision, createRevision, version, lease, keyValueBytes);
  }

  byte[] encode() {
    return encodeAfter(new byte[0]);
  }

  byte[] encodeAfter(byte[] prefix) {
    byte[] bytes = Arrays.copyOf(prefix, prefix.length + MAX_BYTES);
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, prefix.length, MAX_BYTES);
    try {
      out.write(TAG);
      out.writeInt64NoTag(revision.main());
      out.writeInt32NoTag(revision.sub());
      out.writeInt64NoTag(createRevision);
      out.writeInt64NoTag(version);
      out.writeInt64NoTag(lease);
      out.writeInt32NoTag(keyValueBytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Arrays.copyOf(bytes, prefix.length + out.getTotalBytesWritten());
  }

  /** Returns the KeyValue without its value. */
  KeyValue keyOnly() {
    return KeyValue.newBuilder()
        .setKey(key)
        .setCreateRevision(createRevision)
        .setModRevision(revision.main())
        .setVersion(version)
        .setLease(lease)
        .build();
  }

  /** Returns the size of the KeyValue in a response. */
  int responseBytes(boolean keysOnly) {
    return keysOnly ? keyOnly().getSerializedSize() : keyValueBytes;
  }
}
