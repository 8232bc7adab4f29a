package kontiki.kvstore.cli.direct;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The subset of HPACK (RFC 7541) that a gRPC call needs. Headers are sent as plain literals and
 * read without a dynamic table, whose size this client sets to 0. Only {@code :status} is
 * recognized from the static table; its other entries are ignored.
 */
final class HpackCodec {
  /** The {@code :status} entries are indexes 8 to 14 of the static table. */
  private static final int FIRST_STATUS = 8;

  private static final String[] STATUS = {"200", "204", "206", "304", "400", "404", "500"};
  private static final int STATIC_ENTRIES = 61;
  private static final String IGNORED_NAME = "";

  private final byte[] block;
  private int position;

  private HpackCodec(byte[] block) {
    this.block = block;
  }

  /** Writes a literal header without indexing. */
  static void write(ByteArrayOutputStream out, String name, String value) {
    out.write(0);
    string(out, name);
    string(out, value);
  }

  private static void string(ByteArrayOutputStream out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    int rest = bytes.length;
    if (rest < 0x7f) {
      out.write(rest);
    } else {
      out.write(0x7f);
      for (rest -= 0x7f; rest >= 0x80; rest >>= 7) {
        out.write(rest & 0x7f | 0x80);
      }
      out.write(rest);
    }
    out.writeBytes(bytes);
  }

  /** Decodes a header block, or throws IllegalArgumentException if it is malformed. */
  static Map<String, String> read(byte[] block) {
    try {
      return new HpackCodec(block).read();
    } catch (IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("truncated header", e);
    }
  }

  private Map<String, String> read() {
    var headers = new HashMap<String, String>();
    while (position < block.length) {
      int first = block[position];
      if ((first & 0x80) != 0) {
        readIndexed(readInteger(7), headers);
      } else if ((first & 0xe0) == 0x20) {
        readInteger(5); // A dynamic table size update; the table stays empty.
      } else {
        int index = readInteger((first & 0x40) != 0 ? 6 : 4);
        String name = index == 0 ? string() : nameOf(index);
        headers.put(name, string());
      }
    }
    return headers;
  }

  private static void readIndexed(int index, Map<String, String> headers) {
    nameOf(index);
    if (index >= FIRST_STATUS && index < FIRST_STATUS + STATUS.length) {
      headers.put(":status", STATUS[index - FIRST_STATUS]);
    }
  }

  private static String nameOf(int index) {
    if (index < 1 || index > STATIC_ENTRIES) {
      throw new IllegalArgumentException("invalid header table index " + index);
    }
    return index >= FIRST_STATUS && index < FIRST_STATUS + STATUS.length ? ":status" : IGNORED_NAME;
  }

  private int readInteger(int prefixBits) {
    int prefixMax = (1 << prefixBits) - 1;
    int value = block[position++] & prefixMax;
    if (value < prefixMax) {
      return value;
    }
    for (int shift = 0; shift <= 21; shift += 7) {
      int part = block[position++];
      value += (part & 0x7f) << shift;
      if ((part & 0x80) == 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("integer overflow in header");
  }

  private String string() {
    boolean huffman = (block[position] & 0x80) != 0;
    int length = readInteger(7);
    int from = position;
    position += length;
    if (position > block.length) {
      throw new IllegalArgumentException("truncated header");
    }
    return huffman
        ? new String(HpackHuffmanDecoder.decode(block, from, position), StandardCharsets.ISO_8859_1)
        : new String(block, from, length, StandardCharsets.ISO_8859_1);
  }
}
