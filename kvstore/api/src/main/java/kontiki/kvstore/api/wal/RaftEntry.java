package kontiki.kvstore.api.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * A raft log entry (raftpb.Entry): field 1 is the type, 2 the term, 3 the index and 4 the data.
 *
 * @param type {@link #NORMAL}, {@link #CHANGE_OF_MEMBERS}, or a type added by a later etcd version
 */
public record RaftEntry(int type, long term, long index, ByteString data) {
  public static final int NORMAL = 0;
  public static final int CHANGE_OF_MEMBERS = 1;

  static RaftEntry parse(ByteString bytes) throws IOException {
    CodedInputStream fields = bytes.newCodedInput();
    int type = NORMAL;
    long term = 0;
    long index = 0;
    ByteString data = ByteString.EMPTY;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> type = fields.readEnum();
        case 2 -> term = fields.readUInt64();
        case 3 -> index = fields.readUInt64();
        case 4 -> data = fields.readBytes();
        default -> {
          var _ = fields.skipField(tag);
        }
      }
    }
    return new RaftEntry(type, term, index, data);
  }
}
