package kontiki.kvstore.server.memory;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Estimates the objects that parsing a protobuf message creates, without creating them. A field of
 * two bytes can become an object of a hundred, so the size on the wire is no limit for them.
 */
final class ParsedSize {
  private static final int FIELD_BYTES = 128;

  /** The parser keeps an unknown field in a map, with a builder and lists of its own. */
  private static final int UNKNOWN_FIELD_BYTES = 512;

  /** One byte of a packed list becomes a number in an array that grows by copying. */
  private static final int PACKED_BYTE_FACTOR = 12;

  /** The parser refuses a message that is nested more deeply. */
  private static final int MAX_DEPTH = 100;

  private final CodedInputStream in;
  private long bytes;

  private ParsedSize(ByteBuffer message) {
    in = CodedInputStream.newInstance(message);
  }

  /** Returns the size of the objects, without the keys and values in them. */
  static long of(ByteBuffer message, Descriptor type) {
    ParsedSize size = new ParsedSize(message);
    try {
      size.addFields(type, 0);
      return size.bytes;
    } catch (IOException malformed) {
      // The parser reports it, after it has created the objects up to there.
      return size.bytes;
    }
  }

  private void addFields(Descriptor type, int depth) throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      bytes += field == null ? UNKNOWN_FIELD_BYTES : FIELD_BYTES;
      switch (WireFormat.getTagWireType(tag)) {
        case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
          int length = in.readRawVarint32();
          if (field != null
              && field.getType() == FieldDescriptor.Type.MESSAGE
              && depth < MAX_DEPTH) {
            int outerLimit = in.pushLimit(length);
            addFields(field.getMessageType(), depth + 1);
            in.popLimit(outerLimit);
          } else {
            in.skipRawBytes(length);
            bytes += field != null && field.isPackable() ? (long) PACKED_BYTE_FACTOR * length : 0;
          }
        }
        // The fields of a group follow its tag, and skipping it would not count them.
        case WireFormat.WIRETYPE_START_GROUP, WireFormat.WIRETYPE_END_GROUP ->
            bytes += UNKNOWN_FIELD_BYTES;
        default -> in.skipField(tag);
      }
    }
  }
}
