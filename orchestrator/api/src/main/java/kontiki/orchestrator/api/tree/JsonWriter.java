package kontiki.orchestrator.api.tree;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON in Go's format to a growable byte array. Raw fragments and trees can be written in
 * sequence to splice a document together. Not thread-safe.
 */
public final class JsonWriter {
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  /**
   * Escape for each ASCII character: 0 for none, 1 for a numeric escape, otherwise the character to
   * write after the backslash.
   */
  private static final byte[] ESCAPES = escapes();

  private byte[] bytes;
  private int length;

  public JsonWriter(int capacity) {
    bytes = new byte[capacity];
  }

  private static byte[] escapes() {
    byte[] escapes = new byte[128];
    Arrays.fill(escapes, 0, 0x20, (byte) 1);
    escapes['<'] = 1;
    escapes['>'] = 1;
    escapes['&'] = 1;
    escapes['"'] = '"';
    escapes['\\'] = '\\';
    escapes['\n'] = 'n';
    escapes['\r'] = 'r';
    escapes['\t'] = 't';
    escapes['\b'] = 'b';
    escapes['\f'] = 'f';
    return escapes;
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, length);
  }

  public int length() {
    return length;
  }

  /** Writes bytes that are already JSON. */
  public JsonWriter raw(byte[] piece) {
    ensure(piece.length);
    System.arraycopy(piece, 0, bytes, length, piece.length);
    length += piece.length;
    return this;
  }

  public JsonWriter ascii(String piece) {
    int count = piece.length();
    ensure(count);
    for (int i = 0; i < count; i++) {
      bytes[length++] = (byte) piece.charAt(i);
    }
    return this;
  }

  public JsonWriter value(@Nullable Object value) {
    if (value instanceof String text) {
      string(text);
    } else if (value instanceof JsonObject object) {
      object(object);
    } else {
      otherValue(value);
    }
    return this;
  }

  private void otherValue(@Nullable Object value) {
    switch (value) {
      case null -> ascii("null");
      case List<?> list -> array(list);
      case Long number -> ascii(Long.toString(number));
      case Boolean flag -> ascii(flag ? "true" : "false");
      case Double number -> ascii(number(number));
      case BigInteger number -> ascii(number.toString());
      default -> throw new IllegalArgumentException("not a JSON value: " + value.getClass());
    }
  }

  private void object(JsonObject object) {
    int count = object.size();
    put('{');
    for (int i = 0; i < count; i++) {
      if (i > 0) {
        put(',');
      }
      string(object.keyAt(i));
      put(':');
      value(object.valueAt(i));
    }
    put('}');
  }

  private void array(List<?> items) {
    put('[');
    for (int i = 0; i < items.size(); i++) {
      if (i > 0) {
        put(',');
      }
      value(items.get(i));
    }
    put(']');
  }

  void indented(@Nullable Object value, int level) {
    if (value instanceof JsonObject object && !object.isEmpty()) {
      put('{');
      for (int i = 0; i < object.size(); i++) {
        newLine(i, level + 1);
        string(object.keyAt(i));
        ascii(": ");
        indented(object.valueAt(i), level + 1);
      }
      newLine(0, level);
      put('}');
    } else if (value instanceof List<?> items && !items.isEmpty()) {
      put('[');
      for (int i = 0; i < items.size(); i++) {
        newLine(i, level + 1);
        indented(items.get(i), level + 1);
      }
      newLine(0, level);
      put(']');
    } else {
      value(value);
    }
  }

  private void newLine(int position, int level) {
    if (position > 0) {
      put(',');
    }
    put('\n');
    ascii("  ".repeat(level));
  }

  public JsonWriter string(String text) {
    int count = text.length();
    ensure(count + 2);
    bytes[length++] = '"';
    byte[] out = bytes;
    int start = length;
    int i = 0;
    while (i < count) {
      char c = text.charAt(i);
      if (c >= 128 || ESCAPES[c] != 0) {
        break;
      }
      out[start + i] = (byte) c;
      i++;
    }
    length = start + i;
    if (i < count) {
      slowString(text, i);
    }
    put('"');
    return this;
  }

  private void slowString(String text, int from) {
    ensure((text.length() - from) * 6 + 1);
    for (int i = from; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < 128) {
        escape(c, ESCAPES[c]);
      } else if (c < 0x800) {
        bytes[length++] = (byte) (0xc0 | c >> 6);
        bytes[length++] = (byte) (0x80 | c & 0x3f);
      } else if (c == '\u2028' || c == '\u2029') {
        unicode(c);
      } else if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        int point = Character.toCodePoint(c, text.charAt(++i));
        bytes[length++] = (byte) (0xf0 | point >> 18);
        bytes[length++] = (byte) (0x80 | point >> 12 & 0x3f);
        bytes[length++] = (byte) (0x80 | point >> 6 & 0x3f);
        bytes[length++] = (byte) (0x80 | point & 0x3f);
      } else {
        writeThreeByteUtf8(Character.isSurrogate(c) ? '\ufffd' : c);
      }
    }
  }

  private void escape(char c, byte escape) {
    if (escape == 0) {
      bytes[length++] = (byte) c;
    } else if (escape == 1) {
      unicode(c);
    } else {
      bytes[length++] = '\\';
      bytes[length++] = escape;
    }
  }

  private void writeThreeByteUtf8(char c) {
    bytes[length++] = (byte) (0xe0 | c >> 12);
    bytes[length++] = (byte) (0x80 | c >> 6 & 0x3f);
    bytes[length++] = (byte) (0x80 | c & 0x3f);
  }

  private void unicode(char c) {
    bytes[length++] = '\\';
    bytes[length++] = 'u';
    for (int shift = 12; shift >= 0; shift -= 4) {
      bytes[length++] = HEX[c >> shift & 0xf];
    }
  }

  private void put(char c) {
    ensure(1);
    bytes[length++] = (byte) c;
  }

  private void ensure(int needed) {
    if (bytes.length - length < needed) {
      grow(needed);
    }
  }

  private void grow(int needed) {
    bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + needed));
  }

  /**
   * Formats a float64 like Go's encoding/json: plain notation between 1e-6 and 1e21, otherwise with
   * an exponent that has no leading zero. Rejects NaN and infinities, which JSON cannot represent.
   */
  static String number(double value) {
    if (Double.isNaN(value) || Double.isInfinite(value)) {
      throw new IllegalArgumentException("JSON cannot represent " + value);
    }
    if (value == 0) {
      return 1 / value < 0 ? "-0" : "0";
    }
    double size = Math.abs(value);
    BigDecimal digits = new BigDecimal(Double.toString(value)).stripTrailingZeros();
    if (size >= 1e-6 && size < 1e21) {
      return digits.toPlainString();
    }
    String unscaled = digits.unscaledValue().abs().toString();
    int exponent = unscaled.length() - 1 - digits.scale();
    String mantissa =
        unscaled.length() == 1 ? unscaled : unscaled.charAt(0) + "." + unscaled.substring(1);
    return (value < 0 ? "-" : "") + mantissa + (exponent < 0 ? "e" : "e+") + exponent;
  }
}
