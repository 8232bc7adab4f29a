package kontiki.kvstore.api.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/** The values of the varint fields 1 to 3 of a protobuf message. An absent field is 0. */
record VarintFields(long first, long second, long third) {
  static VarintFields parse(ByteString bytes) throws IOException {
    CodedInputStream fields = bytes.newCodedInput();
    long[] found = new long[3];
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      int number = WireFormat.getTagFieldNumber(tag);
      if (number <= found.length && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT) {
        found[number - 1] = fields.readUInt64();
      } else {
        var _ = fields.skipField(tag);
      }
    }
    return new VarintFields(found[0], found[1], found[2]);
  }
}
