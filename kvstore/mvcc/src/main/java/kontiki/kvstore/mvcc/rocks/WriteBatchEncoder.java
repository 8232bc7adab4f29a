package kontiki.kvstore.mvcc.rocks;

import java.util.Arrays;
import kontiki.kvstore.mvcc.Table;
import kontiki.kvstore.mvcc.WriteSet;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a RocksDB write batch, so that the whole batch takes a single JNI call. Format:
 * sequence (8 bytes, zero), count (4, little endian), then for each record its tag, the column
 * family ID (varint), and the key and value, each prefixed with its length (varint).
 */
final class WriteBatchEncoder {
  private static final int COUNT_OFFSET = 8;
  private static final int HEADER = 12;
  private static final byte DELETION = 4;
  private static final byte VALUE = 5;
  private static final int MAX_VARINT_BYTES = 5;

  private byte[] bytes = new byte[1 << 10];
  private int size = HEADER;
  private int count;

  /**
   * @param familyIds the column family IDs, indexed by {@link Table#ordinal}
   */
  static byte[] of(WriteSet writes, int[] familyIds) {
    WriteBatchEncoder batch = new WriteBatchEncoder();
    writes.forEach((table, key, value) -> batch.add(familyIds[table.ordinal()], key, value));
    for (int i = 0; i < 4; i++) {
      batch.bytes[COUNT_OFFSET + i] = (byte) (batch.count >>> (8 * i));
    }
    return Arrays.copyOf(batch.bytes, batch.size);
  }

  private void add(int family, byte[] key, byte @Nullable [] value) {
    reserve(1 + 3 * MAX_VARINT_BYTES + key.length + (value == null ? 0 : value.length));
    bytes[size++] = value == null ? DELETION : VALUE;
    writeVarint(family);
    writeSlice(key);
    if (value != null) {
      writeSlice(value);
    }
    count++;
  }

  private void writeSlice(byte[] slice) {
    writeVarint(slice.length);
    System.arraycopy(slice, 0, bytes, size, slice.length);
    size += slice.length;
  }

  private void writeVarint(int value) {
    int rest = value;
    while (rest > 0x7f) {
      bytes[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
  }

  private void reserve(int more) {
    if (size + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
    }
  }
}
