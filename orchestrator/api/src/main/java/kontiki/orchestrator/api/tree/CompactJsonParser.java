package kontiki.orchestrator.api.tree;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Fast-path parser for JSON as Kontiki writes it: compact, without duplicate keys, and with mostly
 * short integers. This covers most of what an API server reads. A general parser keeps a symbol
 * table of all keys, which performs badly with managedFields because those keys differ in every
 * object. An instance parses one document on one thread.
 */
final class CompactJsonParser {
  /** Recent keys by hash. They are immutable, so threads can share this without locking. */
  private static final @Nullable Key[] KEY_CACHE = new @Nullable Key[1 << 12];

  private record Key(byte[] bytes, String text) {}

  private static final int MAX_CACHED_KEY_LENGTH = 64;
  private static final int MAX_DIGITS = 18;

  private final byte[] in;
  private final boolean emptiesArrays;
  private int position;
  private boolean unsupported;

  private CompactJsonParser(byte[] document, boolean emptiesArrays) {
    this.in = document;
    this.emptiesArrays = emptiesArrays;
  }

  /**
   * A parsed document. {@link #read} returns null instead if the fast path cannot handle the
   * document, which may still be valid JSON.
   */
  record ParseResult(@Nullable Object value) {}

  static @Nullable ParseResult read(byte[] document, int depth) {
    return read(document, depth, false);
  }

  /** With {@code emptiesArrays}, the items of arrays are skipped without being validated. */
  static @Nullable ParseResult read(byte[] document, int depth, boolean emptiesArrays) {
    CompactJsonParser parser = new CompactJsonParser(document, emptiesArrays);
    Object value = parser.value(depth);
    boolean atEnd =
        parser.position == document.length
            || (parser.position == document.length - 1 && document[parser.position] == '\n');
    return parser.unsupported || !atEnd ? null : new ParseResult(value);
  }

  /** Returns the current byte, or 0 at the end of the input. */
  private byte peek() {
    return position < in.length ? in[position] : 0;
  }

  private @Nullable Object value(int depth) {
    return switch (peek()) {
      case '{' -> object(depth - 1);
      case '[' -> emptiesArrays ? skipArray() : array(depth - 1);
      case '"' -> text();
      case 't' -> literal("true", Boolean.TRUE);
      case 'f' -> literal("false", Boolean.FALSE);
      case 'n' -> literal("null", null);
      default -> integer();
    };
  }

  private @Nullable Object fail() {
    unsupported = true;
    return null;
  }

  private @Nullable Object literal(String literal, @Nullable Object value) {
    for (int i = 0; i < literal.length(); i++) {
      if (peek() != literal.charAt(i)) {
        return fail();
      }
      position++;
    }
    return value;
  }

  private @Nullable Object integer() {
    boolean negative = peek() == '-';
    position += negative ? 1 : 0;
    int from = position;
    long number = 0;
    while (peek() >= '0' && peek() <= '9' && position - from <= MAX_DIGITS) {
      number = number * 10 + in[position++] - '0';
    }
    int digits = position - from;
    byte next = peek();
    boolean atEnd = next == ',' || next == '}' || next == ']' || position == in.length;
    if (digits == 0 || digits > MAX_DIGITS || (in[from] == '0' && digits > 1) || !atEnd) {
      return fail();
    }
    return negative ? -number : number;
  }

  private @Nullable Object object(int depth) {
    if (depth < 0) {
      return fail();
    }
    JsonObject object = new JsonObject();
    position++;
    if (peek() == '}') {
      position++;
      return object;
    }
    while (!unsupported) {
      String key = peek() == '"' ? name() : null;
      if (key == null || peek() != ':' || object.has(key)) {
        return fail();
      }
      position++;
      object.appendTreeValue(key, value(depth));
      if (peek() == '}') {
        position++;
        return object;
      }
      unsupported |= peek() != ',';
      position++;
    }
    return null;
  }

  private @Nullable Object array(int depth) {
    if (depth < 0) {
      return fail();
    }
    JsonArray array = new JsonArray();
    position++;
    if (peek() == ']') {
      position++;
      return array;
    }
    while (!unsupported) {
      array.append(value(depth));
      if (peek() == ']') {
        position++;
        return array;
      }
      unsupported |= peek() != ',';
      position++;
    }
    return null;
  }

  private @Nullable Object skipArray() {
    int open = 0;
    for (int i = position; i < in.length; i++) {
      if (in[i] == '"') {
        do {
          i += in[i] == '\\' ? 2 : 1;
        } while (i < in.length && in[i] != '"');
      } else if (in[i] == '[') {
        open++;
      } else if (in[i] == ']' && --open == 0) {
        position = i + 1;
        return new JsonArray();
      }
    }
    return fail();
  }

  /** Reads an object key, reusing the cached string if possible. */
  private @Nullable String name() {
    int hash = 0;
    int end = position + 1;
    while (end < in.length && in[end] != '"' && in[end] != '\\' && in[end] >= ' ') {
      hash = hash * 31 + in[end++];
    }
    int length = end - position - 1;
    if (end == in.length || in[end] != '"' || length > MAX_CACHED_KEY_LENGTH) {
      return text();
    }
    int slot = (hash * 0x9E3779B9) >>> (Integer.SIZE - 12);
    Key cached = KEY_CACHE[slot];
    if (cached == null
        || !Arrays.equals(cached.bytes, 0, cached.bytes.length, in, position + 1, end)) {
      byte[] bytes = Arrays.copyOfRange(in, position + 1, end);
      cached = new Key(bytes, new String(bytes, StandardCharsets.US_ASCII));
      KEY_CACHE[slot] = cached;
    }
    position = end + 1;
    return cached.text;
  }

  private @Nullable String text() {
    int from = ++position;
    boolean ascii = true;
    while (position < in.length && in[position] != '"') {
      if (in[position] == '\\') {
        return escaped(from);
      }
      ascii &= in[position] >= ' ';
      unsupported |= in[position] >= 0 && in[position] < ' ';
      position++;
    }
    unsupported |= position == in.length;
    int length = position++ - from;
    return ascii
        ? new String(in, from, length, StandardCharsets.ISO_8859_1)
        : utf8(in, from, length);
  }

  private String utf8(byte[] bytes, int from, int length) {
    String text = new String(bytes, from, length, StandardCharsets.UTF_8);
    // U+FFFD may mean invalid UTF-8 or be part of the text, so let the general parser decide.
    unsupported |= text.indexOf('\ufffd') >= 0;
    return text;
  }

  /** Reads a string that contains escapes. The current position is at the first backslash. */
  private @Nullable String escaped(int from) {
    byte[] out = Arrays.copyOfRange(in, from, Math.min(in.length, position + 64));
    int length = position - from;
    while (position < in.length && in[position] != '"') {
      byte next = in[position++];
      unsupported |= next >= 0 && next < ' ';
      if (next == '\\') {
        next = unescaped();
        unsupported |= next == 0;
      }
      if (length == out.length) {
        out = Arrays.copyOf(out, length * 2 + 16);
      }
      out[length++] = next;
    }
    unsupported |= position >= in.length;
    position++;
    return utf8(out, 0, length);
  }

  /** Decodes the escape after a backslash. Returns 0 for rare ones that the fast path omits. */
  private byte unescaped() {
    byte escape = peek();
    position++;
    return switch (escape) {
      case '"', '\\', '/' -> escape;
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case 'u' -> {
        // Go uses these escapes for less-than, greater-than and ampersand.
        int code = position + 4 <= in.length ? hex() : 0;
        position += 4;
        yield (byte) (code < 128 ? code : 0);
      }
      default -> 0;
    };
  }

  private int hex() {
    int code = 0;
    for (int i = 0; i < 4; i++) {
      int digit = Character.digit(in[position + i], 16);
      if (digit < 0) {
        return 0;
      }
      code = code * 16 + digit;
    }
    return code;
  }
}
