package kontiki.orchestrator.logs;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the first of a few literals in bytes, without allocating. It tests the first and last byte
 * of each literal at eight positions at once. Only ASCII letters are case-folded. Immutable.
 */
final class LiteralFinder {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private final byte[][] literals;
  private final long[] firstBytes;
  private final long[] lastBytes;
  private final long caseBits;
  private final int longest;

  /** No literal may be empty. */
  LiteralFinder(List<String> texts, boolean ignoreCase) {
    literals =
        texts.stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
    caseBits = ignoreCase ? 0x20 * ONES : 0;
    firstBytes = Arrays.stream(literals).mapToLong(one -> repeated(one[0])).toArray();
    lastBytes = Arrays.stream(literals).mapToLong(one -> repeated(one[one.length - 1])).toArray();
    longest = Arrays.stream(literals).mapToInt(one -> one.length).max().orElseThrow();
  }

  private long repeated(byte value) {
    return ((value & 0xff) * ONES) | caseBits;
  }

  /** Returns the first index at which a literal lies within {@code [from, to)}, or -1. */
  int find(byte[] text, int from, int to) {
    int at = from;
    for (int lastWord = to - longest - 7; at <= lastWord; at += 8) {
      long first = (long) LONGS.get(text, at) | caseBits;
      long candidates = 0;
      for (int i = 0; i < literals.length; i++) {
        long last = (long) LONGS.get(text, at + literals[i].length - 1) | caseBits;
        long difference = (first ^ firstBytes[i]) | (last ^ lastBytes[i]);
        candidates |= (difference - ONES) & ~difference & HIGH_BITS;
      }
      for (; candidates != 0; candidates &= candidates - 1) {
        int index = at + (Long.numberOfTrailingZeros(candidates) >>> 3);
        if (anyAt(text, index, to)) {
          return index;
        }
      }
    }
    for (; at < to; at++) {
      if (anyAt(text, at, to)) {
        return at;
      }
    }
    return -1;
  }

  private boolean anyAt(byte[] text, int at, int to) {
    for (byte[] literal : literals) {
      if (literal.length <= to - at && isAt(literal, text, at)) {
        return true;
      }
    }
    return false;
  }

  private boolean isAt(byte[] literal, byte[] text, int at) {
    for (int i = 0; i < literal.length; i++) {
      byte actual = text[at + i];
      if (actual != literal[i] && (caseBits == 0 || lower(actual) != lower(literal[i]))) {
        return false;
      }
    }
    return true;
  }

  private static int lower(byte value) {
    return value >= 'A' && value <= 'Z' ? value | 0x20 : value;
  }
}
