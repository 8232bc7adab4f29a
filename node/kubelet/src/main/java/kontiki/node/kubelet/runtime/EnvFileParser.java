package kontiki.node.kubelet.runtime;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Parses an env file that a container of the pod has written, with one {@code NAME='value'} per
 * line (KEP-3721). A value is single-quoted and taken literally, including newlines. Whitespace may
 * precede a name, and a comment may follow a value.
 */
final class EnvFileParser {
  private final String text;
  private int position;

  private EnvFileParser(String text) {
    this.text = text;
  }

  /**
   * Returns the variables in order. If a name is repeated, the first value wins.
   *
   * @throws ContainerConfigException if the text is malformed
   */
  static Map<String, String> read(String text) {
    EnvFileParser file = new EnvFileParser(text);
    Map<String, String> variables = new LinkedHashMap<>();
    while (file.skipToName()) {
      String name = file.name();
      variables.putIfAbsent(name, file.value());
    }
    return variables;
  }

  /** Skips blank lines and comments, and returns whether another name follows. */
  private boolean skipToName() {
    while (position < text.length()) {
      if (text.charAt(position) == '#') {
        position = endOfLine();
      } else if (Character.isWhitespace(text.charAt(position))) {
        position++;
      } else {
        return true;
      }
    }
    return false;
  }

  private String name() {
    int equals = text.indexOf('=', position);
    String name = equals < 0 ? "" : text.substring(position, equals);
    if (name.isEmpty() || name.chars().anyMatch(Character::isWhitespace)) {
      throw malformed("a name followed by =, without whitespace");
    }
    position = equals + 1;
    return name;
  }

  /** Reads a quoted value; empty if whitespace or the end of the line follows the equals sign. */
  private String value() {
    String value = "";
    if (position < text.length() && text.charAt(position) == '\'') {
      int end = text.indexOf('\'', position + 1);
      if (end < 0) {
        throw malformed("a closing quote");
      }
      value = text.substring(position + 1, end);
      position = end + 1;
      String rest = text.substring(position, endOfLine()).strip();
      if (!rest.isEmpty() && !rest.startsWith("#")) {
        throw malformed("nothing after the value");
      }
    } else if (position < endOfLine() && !Character.isWhitespace(text.charAt(position))) {
      throw malformed("a value in single quotes");
    }
    position = endOfLine();
    return value;
  }

  private int endOfLine() {
    int end = text.indexOf('\n', position);
    return end < 0 ? text.length() : end;
  }

  private ContainerConfigException malformed(String expected) {
    long line = text.substring(0, position).chars().filter(c -> c == '\n').count() + 1;
    return new ContainerConfigException(
        "invalid environment variable format at line " + line + ": expected " + expected);
  }
}
