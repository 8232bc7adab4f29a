package kontiki.kvstore.cli.output;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;

/** Formats and parses text as Go's standard library does, so that the output matches etcdctl's. */
public final class GoFormat {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private GoFormat() {}

  /** Implements {@code strconv.Quote}: keeps printable Unicode, writes invalid UTF-8 as \xNN. */
  public static String quote(ByteString bytes) {
    var text = new StringBuilder("\"");
    int offset = 0;
    while (offset < bytes.size()) {
      int length = utf8Length(bytes, offset);
      if (length == 0) {
        text.append(String.format("\\x%02x", bytes.byteAt(offset) & 0xff));
        offset++;
      } else {
        appendQuoted(text, bytes.substring(offset, offset + length).toStringUtf8().codePointAt(0));
        offset += length;
      }
    }
    return text.append('"').toString();
  }

  public static String quote(String text) {
    return quote(ByteString.copyFromUtf8(text));
  }

  private static void appendQuoted(StringBuilder text, int c) {
    switch (c) {
      case '"' -> text.append("\\\"");
      case '\\' -> text.append("\\\\");
      case 7 -> text.append("\\a");
      case '\b' -> text.append("\\b");
      case '\f' -> text.append("\\f");
      case '\n' -> text.append("\\n");
      case '\r' -> text.append("\\r");
      case '\t' -> text.append("\\t");
      case 11 -> text.append("\\v");
      default -> {
        if (isPrintable(c)) {
          text.appendCodePoint(c);
        } else if (c < ' ' || c == 0x7f) {
          text.append(String.format("\\x%02x", c));
        } else if (c < 0x10000) {
          text.append(String.format("\\u%04x", c));
        } else {
          text.append(String.format("\\U%08x", c));
        }
      }
    }
  }

  /** Go's {@code unicode.IsPrint}: letters, marks, numbers, punctuation, symbols and U+0020. */
  private static boolean isPrintable(int c) {
    if (c == ' ') {
      return true;
    }
    return switch ((byte) Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.SPACE_SEPARATOR,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }

  /** Returns the length of the character at the offset, or 0 if it is not valid UTF-8. */
  static int utf8Length(ByteString bytes, int offset) {
    int first = bytes.byteAt(offset) & 0xff;
    int length = first < 0x80 ? 1 : first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (length == 0 || first > 0xf4 || offset + length > bytes.size()) {
      return 0;
    }
    return bytes.substring(offset, offset + length).isValidUtf8() ? length : 0;
  }

  /** Implements {@code Duration.String}: 1h2m3.5s, 3.321378ms, 15µs, 0s. */
  static String duration(Duration duration) {
    long nanos = duration.toNanos();
    if (nanos == 0) {
      return "0s";
    }
    String sign = nanos < 0 ? "-" : "";
    nanos = Math.abs(nanos);
    if (nanos < 1_000) {
      return sign + nanos + "ns";
    }
    if (nanos < 1_000_000) {
      return sign + decimal(nanos, 1_000) + "µs";
    }
    if (nanos < NANOS_PER_SECOND) {
      return sign + decimal(nanos, 1_000_000) + "ms";
    }
    long seconds = nanos / NANOS_PER_SECOND;
    var text = new StringBuilder(sign);
    if (seconds >= 3600) {
      text.append(seconds / 3600).append('h');
    }
    if (seconds >= 60) {
      text.append(seconds / 60 % 60).append('m');
    }
    long nanosInMinute = nanos % (60 * NANOS_PER_SECOND);
    return text.append(decimal(nanosInMinute, NANOS_PER_SECOND)).append('s').toString();
  }

  private static String decimal(long number, long unit) {
    return BigDecimal.valueOf(number)
        .divide(BigDecimal.valueOf(unit))
        .stripTrailingZeros()
        .toPlainString();
  }

  /** Formats a size as etcdctl does (go-humanize's {@code Bytes}): 25 kB, 1.2 MB, 999 B. */
  public static String bytes(long size) {
    if (size < 10) {
      return size + " B";
    }
    String[] units = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
    int power = (int) Math.floor(Math.log(size) / Math.log(1000));
    double value = Math.floor(size / Math.pow(1000, power) * 10 + 0.5) / 10;
    return String.format(Locale.ROOT, value < 10 ? "%.1f %s" : "%.0f %s", value, units[power]);
  }

  /** Formats every byte of a key or value as in {@code \x66\x6f}, for {@code --hex}. */
  static String hex(ByteString bytes) {
    var text = new StringBuilder();
    for (int i = 0; i < bytes.size(); i++) {
      text.append(String.format("\\x%02x", bytes.byteAt(i) & 0xff));
    }
    return text.toString();
  }
}
