package kontiki.kvstore.cli.direct;

import java.io.ByteArrayOutputStream;

/**
 * Decodes the HPACK Huffman code (RFC 7541, appendix B). The code is canonical: codes ascend by
 * length and then by symbol value, so the lengths alone define it.
 */
final class Huffman {
  private static final int SHORTEST = 5;
  private static final int LONGEST = 30;
  private static final int END_OF_STRING = 256;

  /**
   * The code length of each symbol from 0 to 256, encoded as a letter: 'a' is 5 bits, 'b' is 6, and
   * so on.
   */
  private static final String LENGTHS =
      "isxxxxxxxtzxxzxxxxxxxxzxxxxxxxxxbffhibdgffdgdbbbaaabbbbbbbcdkbhf"
          + "ibccccccccccccccccccccccdcdioijbkabababbbaccbbbabcbaabccccckgjix"
          + "prpprrrsrssssststtrstssssqrsrsstrqprrssqsrrtqrssqqrqsrssprrrsrrs"
          + "vvporsruvvvwwvtuoqvwwvwtqqvvxwwwptpqrqqsrruuttvsvwvvwwwwwxwwwwwv"
          + "z";

  /**
   * Indexed by code length: the first code, the number of codes, and the offset of their symbols.
   */
  private static final int[] FIRST_CODE = new int[LONGEST + 1];

  private static final int[] COUNT = new int[LONGEST + 1];
  private static final int[] OFFSET = new int[LONGEST + 1];
  private static final short[] SYMBOLS = new short[LENGTHS.length()];

  static {
    int code = 0;
    int place = 0;
    for (int length = SHORTEST; length <= LONGEST; length++) {
      code <<= 1;
      FIRST_CODE[length] = code;
      OFFSET[length] = place;
      for (short symbol = 0; symbol < LENGTHS.length(); symbol++) {
        if (LENGTHS.charAt(symbol) - 'a' + SHORTEST == length) {
          SYMBOLS[place++] = symbol;
          code++;
        }
      }
      COUNT[length] = place - OFFSET[length];
    }
  }

  private Huffman() {}

  /**
   * Decodes a string.
   *
   * @throws IllegalArgumentException if the input contains the end-of-string symbol or invalid
   *     padding
   */
  static byte[] decode(byte[] bytes, int from, int to) {
    var out = new ByteArrayOutputStream(2 * (to - from));
    int code = 0;
    int length = 0;
    for (int i = from; i < to; i++) {
      for (int bit = 7; bit >= 0; bit--) {
        code = code << 1 | bytes[i] >> bit & 1;
        length++;
        int place = length < SHORTEST ? -1 : code - FIRST_CODE[length];
        if (place >= 0 && place < COUNT[length]) {
          int symbol = SYMBOLS[OFFSET[length] + place];
          if (symbol == END_OF_STRING) {
            throw new IllegalArgumentException("end-of-string symbol inside a header");
          }
          out.write(symbol);
          code = 0;
          length = 0;
        } else if (length == LONGEST) {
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
