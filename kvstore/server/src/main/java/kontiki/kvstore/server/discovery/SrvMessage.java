package kontiki.kvstore.server.discovery;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Encodes a DNS query for SRV records and decodes its response (RFC 1035, RFC 2782). */
final class SrvMessage {
  private static final int HEADER_BYTES = 12;
  private static final int MAX_NAME_BYTES = 255;
  private static final Pattern LABEL = Pattern.compile("[\\w-]{1,63}");
  private static final int RESPONSE = 0x8000;
  private static final int POINTER = 0xC0;
  private static final short RECURSION_DESIRED = 0x0100;
  private static final short TRUNCATED = 0x0200;
  private static final short TYPE_SRV = 33;
  private static final short CLASS_INTERNET = 1;
  private static final int NO_SUCH_NAME = 3;

  private SrvMessage() {}

  static byte[] query(short id, String name) throws IOException {
    List<String> labels = List.of(name.split("\\.", -1));
    if (!isValid(labels)) {
      throw new IOException("it is not a valid DNS name");
    }
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + name.length() + 6);
    out.putShort(id).putShort(RECURSION_DESIRED).putShort((short) 1).position(HEADER_BYTES);
    for (String label : labels) {
      out.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
    }
    return out.put((byte) 0).putShort(TYPE_SRV).putShort(CLASS_INTERNET).array();
  }

  /** A target becomes part of --initial-cluster, so it must not contain separators. */
  private static boolean isValid(List<String> labels) {
    return labels.stream().allMatch(LABEL.asMatchPredicate())
        && labels.stream().mapToInt(label -> label.length() + 1).sum() < MAX_NAME_BYTES;
  }

  static boolean isTruncated(ByteBuffer response) {
    return response.limit() >= HEADER_BYTES && (response.getShort(2) & TRUNCATED) != 0;
  }

  /**
   * Returns the targets as {@code host:port}; none if the name does not exist.
   *
   * @throws IOException if the response is malformed, is for another query or reports an error
   */
  static List<String> targets(short id, String name, ByteBuffer response) throws IOException {
    if (response.limit() < HEADER_BYTES
        || response.getShort(0) != id
        || (response.getChar(2) & RESPONSE) == 0) {
      throw new IOException("the response does not match the query");
    }
    int code = response.getShort(2) & 0xF;
    if (code != 0 && code != NO_SUCH_NAME) {
      throw new IOException("the server responded with error code " + code);
    }
    try {
      response.position(HEADER_BYTES);
      if (response.getChar(4) != 1
          || !name(response).equalsIgnoreCase(name)
          || response.getShort() != TYPE_SRV
          || response.getShort() != CLASS_INTERNET) {
        throw new IOException("the response is for another question");
      }
      return answers(response);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new IOException("the response is malformed", e);
    }
  }

  private static List<String> answers(ByteBuffer in) {
    List<String> targets = new ArrayList<>();
    for (int answers = in.getChar(6); answers > 0; answers--) {
      var _ = name(in);
      short type = in.getShort();
      in.position(in.position() + 6); // class and TTL
      int length = in.getChar();
      int end = in.position() + length;
      if (type == TYPE_SRV) {
        in.getInt(); // priority and weight
        int port = in.getChar();
        String host = name(in);
        if (in.position() != end) {
          throw new IllegalArgumentException("a record does not match its length");
        }
        // The root as the target means that the service is not available.
        if (!host.isEmpty()) {
          targets.add(host + ":" + port);
        }
      }
      in.position(end);
    }
    return targets;
  }

  /** Reads a name, following compression pointers, and advances past it. */
  private static String name(ByteBuffer message) {
    List<String> labels = new ArrayList<>();
    ByteBuffer in = message;
    for (int steps = 0; steps < MAX_NAME_BYTES; steps++) {
      int length = Byte.toUnsignedInt(in.get());
      if (length == 0) {
        if (!isValid(labels)) {
          throw new IllegalArgumentException("a name is not valid");
        }
        return String.join(".", labels);
      }
      if (length >= POINTER) {
        int offset = ((length - POINTER) << Byte.SIZE) | Byte.toUnsignedInt(in.get());
        in = message.duplicate().position(offset);
      } else {
        byte[] label = new byte[length];
        in.get(label);
        labels.add(new String(label, StandardCharsets.US_ASCII));
      }
    }
    throw new IllegalArgumentException("a name does not end");
  }
}
