package kontiki.orchestrator.client.internal.json;

import java.nio.charset.StandardCharsets;
import tools.jackson.core.exc.StreamReadException;

/**
 * Finds the values of a JSON document without decoding them. It checks the structure that the
 * caller walks through, but only the strings and the nesting of skipped values. Errors are {@link
 * StreamReadException}s. Not thread-safe.
 */
public final class JsonScanner {
  final byte[] bytes;

  /** The offset after the last value. */
  int position;

  /** The offset of the last skipped value. */
  int start;

  /** The hash of the last skipped value, if that is no object or array. */
  int hash;

  /** Whether the last skipped value is an ASCII string without escapes. */
  boolean isPlainString;

  public JsonScanner(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Skips whitespace and returns the next byte, or 0 at the end. */
  public byte peek() {
    for (; position < bytes.length; position++) {
      byte next = bytes[position];
      if (next > ' ' || (next != ' ' && next != '\n' && next != '\r' && next != '\t')) {
        return next;
      }
    }
    return 0;
  }

  void expect(char expected) {
    if (peek() != expected) {
      throw malformed();
    }
    position++;
  }

  /** Enters an object or array, and returns whether it has a first entry. */
  public boolean enter(char open, char close) {
    expect(open);
    boolean isEmpty = peek() == close;
    position += isEmpty ? 1 : 0;
    return !isEmpty;
  }

  /** Returns whether another entry follows, and otherwise leaves the object or array. */
  public boolean hasNext(char close) {
    boolean more = peek() == ',';
    expect(more ? ',' : close);
    return more;
  }

  /** Reads a key and its colon. Escapes are not resolved. */
  public String key() {
    skipString();
    String key = plainString();
    expect(':');
    return key;
  }

  String plainString() {
    return new String(bytes, start + 1, position - start - 2, StandardCharsets.ISO_8859_1);
  }

  public void skipValue() {
    byte first = peek();
    if (first == '"') {
      skipString();
      return;
    }
    start = position;
    isPlainString = false;
    hash = 0;
    if (first == '{' || first == '[') {
      skipNested();
      return;
    }
    while (position < bytes.length && !isDelimiter(bytes[position])) {
      hash = 31 * hash + bytes[position++];
    }
    if (position == start) {
      throw malformed();
    }
  }

  private static boolean isDelimiter(byte next) {
    return next <= ' ' || next == ',' || next == '}' || next == ']';
  }

  void skipString() {
    expect('"');
    start = position - 1;
    byte[] in = bytes;
    boolean plain = true;
    int sum = 0;
    for (int at = position; at < in.length; at++) {
      byte next = in[at];
      if (next == '"') {
        position = at + 1;
        hash = sum;
        isPlainString = plain;
        return;
      }
      if (next < ' ' || next == '\\') {
        plain = false;
        at += next == '\\' ? 1 : 0;
      }
      sum = 31 * sum + next;
    }
    throw malformed();
  }

  private void skipNested() {
    byte[] in = bytes;
    int depth = 0;
    for (int at = position; at < in.length; at++) {
      byte next = in[at];
      if (next == '"') {
        for (at++; at < in.length && in[at] != '"'; at++) {
          if (in[at] == '\\') {
            at++;
          }
        }
      } else if (next == '{' || next == '[') {
        depth++;
      } else if ((next == '}' || next == ']') && --depth == 0) {
        position = at + 1;
        return;
      }
    }
    throw malformed();
  }

  /** Checks that only whitespace is left. */
  void expectEnd() {
    if (peek() != 0 || position < bytes.length) {
      throw malformed();
    }
  }

  private StreamReadException malformed() {
    return new StreamReadException("malformed JSON at byte " + position);
  }
}
