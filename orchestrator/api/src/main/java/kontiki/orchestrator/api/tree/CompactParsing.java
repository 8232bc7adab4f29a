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
final class CompactParsing {
  /**
   * Recently seen keys, indexed by hash. Strings are immutable, so threads can share the array
   * without locking.
   */
  private static final @Nullable String[] LATELY = new @Nullable String[1 << 12];

  private static final int LONGEST_KEPT = 64;
  private static final int MOST_DIGITS = 18;

  private final byte[] in;
  private int at;
  private boolean strange;

  private CompactParsing(byte[] document) {
    this.in = document;
  }

  /**
   * A parsed document. {@link #read} returns null instead if the fast path cannot handle the
   * document, which may still be valid JSON.
   */
  record Read(@Nullable Object value) {}

  static @Nullable Read read(byte[] document, int depth) {
    CompactParsing parsing = new CompactParsing(document);
    Object value = parsing.value(depth);
    boolean ended =
        parsing.at == document.length
            || (parsing.at == document.length - 1 && document[parsing.at] == '\n');
    return parsing.strange || !ended ? null : new Read(value);
  }

  /** Returns the current byte, or 0 at the end of the input. */
  private byte here() {
    return at < in.length ? in[at] : 0;
  }

  private @Nullable Object value(int depth) {
    return switch (here()) {
      case '{' -> object(depth - 1);
      case '[' -> array(depth - 1);
      case '"' -> text();
      case 't' -> word("true", Boolean.TRUE);
      case 'f' -> word("false", Boolean.FALSE);
      case 'n' -> word("null", null);
      default -> integer();
    };
  }

  private @Nullable Object fail() {
    strange = true;
    return null;
  }

  private @Nullable Object word(String word, @Nullable Object value) {
    for (int i = 0; i < word.length(); i++) {
      if (here() != word.charAt(i)) {
        return fail();
      }
      at++;
    }
    return value;
  }

  private @Nullable Object integer() {
    boolean negative = here() == '-';
    at += negative ? 1 : 0;
    int from = at;
    long number = 0;
    while (here() >= '0' && here() <= '9' && at - from <= MOST_DIGITS) {
      number = number * 10 + in[at++] - '0';
    }
    int digits = at - from;
    byte next = here();
    boolean ended = next == ',' || next == '}' || next == ']' || at == in.length;
    if (digits == 0 || digits > MOST_DIGITS || (in[from] == '0' && digits > 1) || !ended) {
      return fail();
    }
    return negative ? -number : number;
  }

  private @Nullable Object object(int depth) {
    if (depth < 0) {
      return fail();
    }
    JsonObject object = new JsonObject(4);
    at++;
    if (here() == '}') {
      at++;
      return object;
    }
    while (!strange) {
      String key = here() == '"' ? name() : null;
      if (key == null || here() != ':' || object.has(key)) {
        return fail();
      }
      at++;
      object.append(key, value(depth));
      if (here() == '}') {
        at++;
        return object;
      }
      strange |= here() != ',';
      at++;
    }
    return null;
  }

  private @Nullable Object array(int depth) {
    if (depth < 0) {
      return fail();
    }
    JsonArray array = new JsonArray();
    at++;
    if (here() == ']') {
      at++;
      return array;
    }
    while (!strange) {
      array.append(value(depth));
      if (here() == ']') {
        at++;
        return array;
      }
      strange |= here() != ',';
      at++;
    }
    return null;
  }

  /** Reads an object key, reusing the cached string if possible. */
  private @Nullable String name() {
    int hash = 0;
    int end = at + 1;
    while (end < in.length && in[end] != '"' && in[end] != '\\' && in[end] >= ' ') {
      hash = hash * 31 + in[end++];
    }
    int length = end - at - 1;
    if (end == in.length || in[end] != '"' || length > LONGEST_KEPT) {
      return text();
    }
    int place = (hash * 0x9E3779B9) >>> (Integer.SIZE - 12);
    String known = LATELY[place];
    if (known == null || !isHere(known, length)) {
      known = new String(in, at + 1, length, StandardCharsets.US_ASCII);
      LATELY[place] = known;
    }
    at = end + 1;
    return known;
  }

  private boolean isHere(String text, int length) {
    if (text.length() != length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (text.charAt(i) != in[at + 1 + i]) {
        return false;
      }
    }
    return true;
  }

  private @Nullable String text() {
    int from = ++at;
    boolean plain = true;
    while (at < in.length && in[at] != '"') {
      if (in[at] == '\\') {
        return escaped(from);
      }
      plain &= in[at] >= ' ';
      strange |= in[at] >= 0 && in[at] < ' ';
      at++;
    }
    strange |= at == in.length;
    int length = at++ - from;
    return plain
        ? new String(in, from, length, StandardCharsets.ISO_8859_1)
        : utf8(in, from, length);
  }

  private String utf8(byte[] bytes, int from, int length) {
    String text = new String(bytes, from, length, StandardCharsets.UTF_8);
    // U+FFFD may mean invalid UTF-8 or be part of the text, so let the general parser decide.
    strange |= text.indexOf('\ufffd') >= 0;
    return text;
  }

  /** Reads a string that contains escapes. The current position is at the first backslash. */
  private @Nullable String escaped(int from) {
    byte[] out = Arrays.copyOfRange(in, from, Math.min(in.length, at + 64));
    int length = at - from;
    while (at < in.length && in[at] != '"') {
      byte next = in[at++];
      strange |= next >= 0 && next < ' ';
      if (next == '\\') {
        next = unescaped();
        strange |= next == 0;
      }
      if (length == out.length) {
        out = Arrays.copyOf(out, length * 2 + 16);
      }
      out[length++] = next;
    }
    strange |= at >= in.length;
    at++;
    return utf8(out, 0, length);
  }

  /**
   * Decodes the escape after a backslash. Returns 0 for rare escapes that the fast path does not
   * handle.
   */
  private byte unescaped() {
    byte escape = here();
    at++;
    return switch (escape) {
      case '"', '\\', '/' -> escape;
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case 'u' -> {
        // Go uses these escapes for less-than, greater-than and ampersand.
        int code = at + 4 <= in.length ? hex() : 0;
        at += 4;
        yield (byte) (code < 128 ? code : 0);
      }
      default -> 0;
    };
  }

  private int hex() {
    int code = 0;
    for (int i = 0; i < 4; i++) {
      int digit = Character.digit(in[at + i], 16);
      if (digit < 0) {
        return 0;
      }
      code = code * 16 + digit;
    }
    return code;
  }
}
