package kontiki.kvstore.api.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * A WAL record: field 1 is the type, 2 the checksum and 3 the data.
 *
 * @param type one of the constants here, or a type added by a later etcd version
 * @param checksum the rolling CRC including this record's data; for a {@link #CHECKSUM} record, the
 *     CRC at the end of the previous file
 */
record WalRecord(long type, int checksum, ByteString data) {
  static final int METADATA = 1;
  static final int ENTRY = 2;
  static final int STATE = 3;
  static final int CHECKSUM = 4;
  static final int SNAPSHOT = 5;

  /** The maximum bytes before the data: three tags, the type, the checksum and the length. */
  static final int MAX_HEADER = 23;

  /**
   * Parses a record.
   *
   * @throws IOException if the bytes are not a valid message
   */
  static WalRecord parse(ByteString bytes) throws IOException {
    CodedInputStream fields = bytes.newCodedInput();
    long type = 0;
    int checksum = 0;
    ByteString data = ByteString.EMPTY;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> type = fields.readInt64();
        case 2 -> checksum = fields.readUInt32();
        case 3 -> data = fields.readBytes();
        default -> {
          var _ = fields.skipField(tag);
        }
      }
    }
    return new WalRecord(type, checksum, data);
  }

  /**
   * Returns whether a record of {@code length} bytes can start with the given bytes. The data is
   * the last field and has its own length prefix, so the two lengths must agree.
   *
   * @param start the first bytes of the record
   */
  static boolean isValidPrefix(ByteString start, long length) {
    try {
      CodedInputStream fields = start.newCodedInput();
      while (true) {
        int tag = fields.readTag();
        switch (tag) {
          case 1 << 3 -> {
            long type = fields.readInt64();
            if (type < METADATA || type > SNAPSHOT) {
              return false;
            }
          }
          case 2 << 3 -> {
            var _ = fields.readUInt32();
          }
          case 3 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
            long data = Integer.toUnsignedLong(fields.readRawVarint32());
            return fields.getTotalBytesRead() + data == length;
          }
          default -> {
            return false;
          }
        }
      }
    } catch (IOException e) {
      return false;
    }
  }
}
