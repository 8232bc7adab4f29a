package kontiki.chaos.report;

import java.io.IOException;
import java.io.Writer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes HTML and SVG. Keys and values are untrusted, so text and attributes are always escaped,
 * and invisible or bidirectional control characters are written as their code points.
 */
final class HtmlWriter {
  private final Writer out;
  private final Deque<String> open = new ArrayDeque<>();

  HtmlWriter(Writer out) {
    this.out = out;
  }

  /**
   * Opens an element.
   *
   * @param attributes alternating names and values
   */
  HtmlWriter open(String tag, Object... attributes) throws IOException {
    tag(tag, attributes);
    out.write('>');
    open.push(tag);
    return this;
  }

  /** Writes an empty SVG element or a void HTML element. */
  HtmlWriter empty(String tag, Object... attributes) throws IOException {
    tag(tag, attributes);
    out.write("/>");
    return this;
  }

  private void tag(String tag, Object... attributes) throws IOException {
    out.write('<');
    out.write(tag);
    for (int i = 0; i < attributes.length; i += 2) {
      out.write(' ');
      out.write(attributes[i].toString());
      out.write("=\"");
      out.write(escape(attributes[i + 1].toString()));
      out.write('"');
    }
  }

  HtmlWriter text(String text) throws IOException {
    out.write(escape(text));
    return this;
  }

  /** Closes the most recently opened element. */
  HtmlWriter close() throws IOException {
    String tag = open.pop();
    out.write("</" + tag + ">");
    if (tag.length() > 1 && !tag.equals("text") && !tag.equals("td")) {
      out.write('\n');
    }
    return this;
  }

  HtmlWriter element(String tag, String text, Object... attributes) throws IOException {
    return open(tag, attributes).text(text).close();
  }

  /** Writes a table row of {@code th} or {@code td} cells. */
  void row(String cell, String... texts) throws IOException {
    open("tr");
    for (String text : texts) {
      element(cell, text);
    }
    close();
  }

  /** Writes this program's own style or script without escaping. Never use it for data. */
  HtmlWriter trustedElement(String tag, String content) throws IOException {
    out.write("<" + tag + ">" + content + "</" + tag + ">\n");
    return this;
  }

  static String escape(String text) {
    var escaped = new StringBuilder(text.length() + 16);
    text.codePoints()
        .forEach(point -> {
          switch (point) {
            case '&' -> escaped.append("&amp;");
            case '<' -> escaped.append("&lt;");
            case '>' -> escaped.append("&gt;");
            case '"' -> escaped.append("&quot;");
            case '\'' -> escaped.append("&#39;");
            case '\n', '\t' -> escaped.appendCodePoint(point);
            default -> {
              switch (Character.getType(point)) {
                case Character.CONTROL, Character.FORMAT, Character.SURROGATE ->
                    escaped.append("\\u%04x".formatted(point));
                default -> escaped.appendCodePoint(point);
              }
            }
          }
        });
    return escaped.toString();
  }

  /** Truncates text to at most {@code maxLength} characters, ending in an ellipsis if cut. */
  static String shorten(String text, int maxLength) {
    return text.length() <= maxLength ? text : text.substring(0, maxLength - 1) + "…";
  }
}
