package kontiki.pki.ca;

import java.io.PrintWriter;
import java.util.HexFormat;

/**
 * A writer that escapes control characters, so that text from objects, certificates or servers
 * cannot control the user's terminal. All commands print through it. An escape is written as in
 * JSON, which therefore keeps its meaning. Line feeds and tabs pass.
 */
public final class TerminalWriter extends PrintWriter {
  private final PrintWriter raw;

  private TerminalWriter(PrintWriter raw) {
    super(raw, true);
    this.raw = raw;
  }

  /** Wraps a writer so that its output is escaped. */
  public static PrintWriter over(PrintWriter out) {
    return out instanceof TerminalWriter ? out : new TerminalWriter(out);
  }

  /** Returns the underlying, unescaped writer, for requested raw data and for progress bars. */
  public static PrintWriter raw(PrintWriter out) {
    return out instanceof TerminalWriter escaping ? escaping.raw : out;
  }

  /** Returns the text with its control characters escaped. */
  public static String escape(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (isControl(c)) {
        escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        escaped.append(c);
      }
    }
    return escaped.toString();
  }

  /** Matches C0, DEL, C1 and the bidirectional control characters. */
  private static boolean isControl(char c) {
    return (Character.isISOControl(c) && c != '\n' && c != '\t')
        || (c >= 0x202a && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }

  @Override
  public void write(int c) {
    write(String.valueOf((char) c));
  }

  @Override
  public void write(char[] characters, int offset, int length) {
    write(new String(characters, offset, length));
  }

  @Override
  public void write(String text, int offset, int length) {
    raw.write(escape(text.substring(offset, offset + length)));
  }
}
