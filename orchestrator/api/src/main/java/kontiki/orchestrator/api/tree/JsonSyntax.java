package kontiki.orchestrator.api.tree;

import java.util.HexFormat;

/**
 * Checks that a document is valid JSON. Compact ASCII JSON with short integers, which is most of
 * what an API server stores, is checked without allocation. Any other document is parsed. An
 * instance checks one document on one thread.
 */
public final class JsonSyntax {
  private static final int MAX_DIGITS = 18;
  private static final int MAX_KEY_BYTES = 1 << 10;

  private final byte[] in;
  private int position;

  private JsonSyntax(byte[] document) {
    this.in = document;
  }

  /** Throws {@link TreeSyntaxException} unless the document parses as an object. */
  public static void checkObject(byte[] document, JsonLimits limits) {
    JsonSyntax syntax = new JsonSyntax(document);
    boolean isPlainObject =
        document.length <= Math.min(limits.bytes(), limits.keys())
            && syntax.peek() == '{'
            && syntax.skipValue(limits.depth())
            && syntax.position == document.length;
    if (!isPlainObject) {
      var _ = Json.parseObject(document, limits);
    }
  }

  private byte peek() {
    return position < in.length ? in[position] : 0;
  }

  private boolean skip(char expected) {
    boolean isPresent = peek() == expected;
    position += isPresent ? 1 : 0;
    return isPresent;
  }

  /** Each of these methods returns false if only the parser can decide. */
  private boolean skipValue(int depth) {
    return switch (peek()) {
      case '{' -> skipMembers(depth - 1, '}');
      case '[' -> skipMembers(depth - 1, ']');
      case '"' -> skipString();
      case 't' -> skipLiteral("true");
      case 'f' -> skipLiteral("false");
      case 'n' -> skipLiteral("null");
      default -> skipInteger();
    };
  }

  private boolean skipMembers(int depth, char closing) {
    if (depth < 0) {
      return false;
    }
    position++;
    if (skip(closing)) {
      return true;
    }
    do {
      if ((closing == '}' && !skipKey()) || !skipValue(depth)) {
        return false;
      }
    } while (skip(','));
    return skip(closing);
  }

  private boolean skipKey() {
    int from = position;
    return skipString() && position - from <= MAX_KEY_BYTES && skip(':');
  }

  private boolean skipString() {
    if (!skip('"')) {
      return false;
    }
    // Bytes are signed, so this loop also stops at the first byte that is not ASCII.
    for (int i = position; i < in.length && in[i] >= ' '; i++) {
      if (in[i] == '"') {
        position = i + 1;
        return true;
      }
      if (in[i] == '\\' && !isPlainEscape(++i)) {
        return false;
      }
    }
    return false;
  }

  /** Accepts the numeric escapes up to U+00FF, which include those that Go writes for HTML. */
  private boolean isPlainEscape(int at) {
    if (at + 4 < in.length && in[at] == 'u') {
      return in[at + 1] == '0'
          && in[at + 2] == '0'
          && HexFormat.isHexDigit(in[at + 3])
          && HexFormat.isHexDigit(in[at + 4]);
    }
    return at < in.length && "\"\\/bfnrt".indexOf(in[at]) >= 0;
  }

  private boolean skipLiteral(String literal) {
    for (int i = 0; i < literal.length(); i++) {
      if (!skip(literal.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private boolean skipInteger() {
    position += peek() == '-' ? 1 : 0;
    int from = position;
    while (peek() >= '0' && peek() <= '9') {
      position++;
    }
    int digits = position - from;
    return digits == 1 || (digits > 1 && digits <= MAX_DIGITS && in[from] != '0');
  }
}
