package kontiki.kvstore.api.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The format of a segment file: an 8-byte magic string, then records. A record consists of its
 * length (4 bytes), the CRC32C of the length (4), a CRC32C of the previous record's checksum and
 * the payload (4), and the payload, a protobuf message. Each record is synced before the next is
 * written, so only the last can be truncated.
 */
final class BackupSegmentFormat {
  static final byte[] MAGIC = "KTBACKUP".getBytes(StandardCharsets.US_ASCII);
  static final int PREFIX = 12;

  /** Far larger than any record that the writer produces. */
  static final int MAX_RECORD_BYTES = 64 << 20;

  private BackupSegmentFormat() {}

  /** Returns the framed record, ready to be written. */
  static ByteBuffer encode(byte[] content, int previousChecksum) {
    if (content.length > MAX_RECORD_BYTES) {
      throw new IllegalArgumentException("record is too large: " + content.length + " bytes");
    }
    return ByteBuffer.allocate(PREFIX + content.length)
        .putInt(content.length)
        .putInt(lengthChecksum(content.length))
        .putInt(checksum(previousChecksum, content))
        .put(content)
        .flip();
  }

  static int lengthChecksum(int length) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(length).flip());
    return (int) crc.getValue();
  }

  static int checksum(int previousChecksum, byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(previousChecksum).flip());
    crc.update(content);
    return (int) crc.getValue();
  }
}
