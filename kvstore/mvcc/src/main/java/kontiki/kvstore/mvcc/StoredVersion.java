package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import kontiki.kvstore.api.pb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key, as stored in {@link Table#HISTORY}: flags (1 byte), sub revision (4), the
 * revision of the previous version (12, zero if none), then a serialized mvccpb.KeyValue that can
 * be sent as is. A tombstone's KeyValue has only the key and the mod revision. Immutable; the array
 * is not copied. Fields are parsed lazily, because most versions are only forwarded.
 */
public final class StoredVersion {
  private static final int PREFIX = 1 + 4 + Revision.BYTES;
  private static final int TOMBSTONE = 1;

  private final byte[] bytes;
  // Parsed on first use. The race is benign: all threads compute equal values.
  private @Nullable Fields fields;

  private record Fields(
      ByteString key,
      long createRevision,
      long modRevision,
      long version,
      ByteString value,
      long lease) {}

  private StoredVersion(byte[] bytes) {
    this.bytes = bytes;
  }

  private Fields fields() {
    Fields parsed = fields;
    if (parsed == null) {
      parsed = read(bytes);
      fields = parsed;
    }
    return parsed;
  }

  private static Fields read(byte[] bytes) {
    long create = 0;
    long mod = 0;
    long version = 0;
    long lease = 0;
    ByteString key = ByteString.EMPTY;
    ByteString value = ByteString.EMPTY;
    CodedInputStream in =
        UnsafeByteOperations.unsafeWrap(bytes, PREFIX, bytes.length - PREFIX).newCodedInput();
    in.enableAliasing(true);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case KeyValue.KEY_FIELD_NUMBER -> key = in.readBytes();
          case KeyValue.CREATE_REVISION_FIELD_NUMBER -> create = in.readInt64();
          case KeyValue.MOD_REVISION_FIELD_NUMBER -> mod = in.readInt64();
          case KeyValue.VERSION_FIELD_NUMBER -> version = in.readInt64();
          case KeyValue.VALUE_FIELD_NUMBER -> value = in.readBytes();
          case KeyValue.LEASE_FIELD_NUMBER -> lease = in.readInt64();
          default -> throw new IllegalStateException("unknown field in a stored version: " + tag);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a stored version is damaged", e);
    }
    return new Fields(key, create, mod, version, value, lease);
  }

  static StoredVersion parse(byte[] bytes) {
    return new StoredVersion(bytes);
  }

  /** Creates the version for a put. */
  static StoredVersion put(KeyValue kv, int sub, Revision previous) {
    return encode(kv, sub, previous, 0);
  }

  /** Creates the version for a deletion. */
  static StoredVersion tombstone(ByteString key, Revision revision, Revision previous) {
    KeyValue kv = KeyValue.newBuilder().setKey(key).setModRevision(revision.main()).build();
    return encode(kv, revision.sub(), previous, TOMBSTONE);
  }

  private static StoredVersion encode(KeyValue kv, int sub, Revision previous, int flags) {
    int size = kv.getSerializedSize();
    byte[] bytes = new byte[PREFIX + size];
    ByteBuffer.wrap(bytes)
        .put((byte) flags)
        .putInt(sub)
        .putLong(previous.main())
        .putInt(previous.sub());
    try {
      kv.writeTo(CodedOutputStream.newInstance(bytes, PREFIX, size));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new StoredVersion(bytes);
  }

  byte[] bytes() {
    return bytes;
  }

  public boolean isTombstone() {
    return bytes[0] == TOMBSTONE;
  }

  public Revision revision() {
    return new Revision(fields().modRevision, ByteBuffer.wrap(bytes).getInt(1));
  }

  /** Returns the revision of the key's previous version, or {@link Revision#NONE}. */
  Revision previous() {
    ByteBuffer prefix = ByteBuffer.wrap(bytes, 1 + Integer.BYTES, Revision.BYTES);
    return new Revision(prefix.getLong(), prefix.getInt());
  }

  public ByteString key() {
    return fields().key;
  }

  ByteString value() {
    return fields().value;
  }

  long createRevision() {
    return fields().createRevision;
  }

  long version() {
    return fields().version;
  }

  long lease() {
    return fields().lease;
  }

  public KeyValue keyValue() {
    Fields parsed = fields();
    return KeyValue.newBuilder()
        .setKey(parsed.key)
        .setCreateRevision(parsed.createRevision)
        .setModRevision(parsed.modRevision)
        .setVersion(parsed.version)
        .setValue(parsed.value)
        .setLease(parsed.lease)
        .build();
  }

  /** Returns the stored bytes, not a copy. */
  ByteString encodedKeyValue() {
    return UnsafeByteOperations.unsafeWrap(bytes, PREFIX, bytes.length - PREFIX);
  }

  /** Returns the length of the trailing KeyValue in a stored version of the given length. */
  static int keyValueBytes(int storedBytes) {
    return storedBytes - PREFIX;
  }

  /** Returns the length of a stored version with a KeyValue of the given length. */
  static int storedBytes(int keyValueBytes) {
    return keyValueBytes + PREFIX;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoredVersion that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }
}
