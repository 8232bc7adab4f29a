package kontiki.kvstore.api.wal;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/** The rolling CRC-32C of all WAL records since the first, which may be in a purged file. */
final class RollingCrc {
  private static final int POLYNOMIAL = 0x82F63B78;
  private static final int[] CRC_TABLE = new int[256];

  /** Maps the top byte of each CRC table entry, which is unique, to the entry's index. */
  private static final int[] REVERSE_TABLE = new int[256];

  static {
    for (int i = 0; i < CRC_TABLE.length; i++) {
      int step = i;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        step = (step & 1) == 0 ? step >>> 1 : (step >>> 1) ^ POLYNOMIAL;
      }
      CRC_TABLE[i] = step;
      REVERSE_TABLE[step >>> 24] = i;
    }
  }

  private final CRC32C checksum = new CRC32C();

  int value() {
    return (int) checksum.getValue();
  }

  void update(ByteString data) {
    data.asReadOnlyByteBufferList().forEach(checksum::update);
  }

  /** Continues from the checksum {@code value}. The JDK's CRC32C cannot be seeded directly. */
  void restart(int value) {
    checksum.reset();
    checksum.update(preimage(value));
  }

  /** Returns the four bytes that have this checksum, by running four CRC steps backwards. */
  private static ByteBuffer preimage(int value) {
    int register = ~value;
    for (int i = 0; i < Integer.BYTES; i++) {
      int step = REVERSE_TABLE[register >>> 24];
      register = ((register ^ CRC_TABLE[step]) << Byte.SIZE) | step;
    }
    return ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(0, ~register);
  }
}
