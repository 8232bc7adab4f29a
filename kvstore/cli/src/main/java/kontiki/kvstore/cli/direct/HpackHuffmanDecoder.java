package kontiki.kvstore.cli.direct;

import java.io.ByteArrayOutputStream;

/**
 * Decodes the HPACK Huffman code (RFC 7541, appendix B). The code is canonical: codes ascend by
 * length and then by symbol value, so the lengths alone define it.
 */
final class HpackHuffmanDecoder {
  private static final int MIN_CODE_LENGTH = 5;
  private static final int MAX_CODE_LENGTH = 30;
  private static final int END_OF_STRING = 256;

  /** The code lengths of symbols 0 to 256, as letters: 'a' is 5 bits, 'b' is 6, and so on. */
  private static final String LENGTHS =
      "isxxxxxxxtzxxzxxxxxxxxzxxxxxxxxxbffhibdgffdgdbbbaaabbbbbbbcdkbhf"
          + "ibccccccccccccccccccccccdcdioijbkabababbbaccbbbabcbaabccccckgjix"
          + "prpprrrsrssssststtrstssssqrsrsstrqprrssqsrrtqrssqqrqsrssprrrsrrs"
          + "vvporsruvvvwwvtuoqvwwvwtqqvvxwwwptpqrqqsrruuttvsvwvvwwwwwxwwwwwv"
          + "z";

  /** By code length: the first code, the number of codes, and the offset of their symbols. */
  private static final int[] FIRST_CODE = new int[MAX_CODE_LENGTH + 1];

  private static final int[] COUNT = new int[MAX_CODE_LENGTH + 1];
  private static final int[] OFFSET = new int[MAX_CODE_LENGTH + 1];
  private static final short[] SYMBOLS = new short[LENGTHS.length()];

  static {
    int code = 0;
    int index = 0;
    for (int length = MIN_CODE_LENGTH; length <= MAX_CODE_LENGTH; length++) {
      code <<= 1;
      FIRST_CODE[length] = code;
      OFFSET[length] = index;
      for (short symbol = 0; symbol < LENGTHS.length(); symbol++) {
        if (LENGTHS.charAt(symbol) - 'a' + MIN_CODE_LENGTH == length) {
          SYMBOLS[index++] = symbol;
          code++;
        }
      }
      COUNT[length] = index - OFFSET[length];
    }
  }

  private HpackHuffmanDecoder() {}

  /** Throws IllegalArgumentException on the end-of-string symbol or invalid padding. */
  static byte[] decode(byte[] bytes, int from, int to) {
    var out = new ByteArrayOutputStream(2 * (to - from));
    int code = 0;
    int length = 0;
    for (int i = from; i < to; i++) {
      for (int bit = 7; bit >= 0; bit--) {
        code = code << 1 | bytes[i] >> bit & 1;
        length++;
        int index = length < MIN_CODE_LENGTH ? -1 : code - FIRST_CODE[length];
        if (index >= 0 && index < COUNT[length]) {
          int symbol = SYMBOLS[OFFSET[length] + index];
          if (symbol == END_OF_STRING) {
            throw new IllegalArgumentException("end-of-string symbol inside a header");
          }
          out.write(symbol);
          code = 0;
          length = 0;
        } else if (length == MAX_CODE_LENGTH) {
          throw new IllegalArgumentException("invalid Huffman code");
        }
      }
    }
    if (length > 7 || code != (1 << length) - 1) {
      throw new IllegalArgumentException("invalid padding after a header");
    }
    return out.toByteArray();
  }
}
