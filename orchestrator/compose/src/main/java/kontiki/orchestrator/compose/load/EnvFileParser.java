package kontiki.orchestrator.compose.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.ListIterator;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses one {@code .env} file or {@code env_file}. Errors never quote a value. */
final class EnvFileParser {
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "\\h*+(?:export\\h++)?([\\p{L}\\p{N}_.\\[\\]-]++)\\h*+(?:[=:](.*))?", Pattern.DOTALL);
  private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\0[0-3][0-7]{2}");
  private static final Pattern BLANK_OR_COMMENT = Pattern.compile("\\h*+(#.*)?", Pattern.DOTALL);

  private static final int MAX_SHARED_LINES = 100;

  private final String file;
  private final ListIterator<String> lines;
  private final Interpolator interpolator;
  private int sharedLines;

  EnvFileParser(String file, String text, Interpolator interpolator) {
    this.file = file;
    this.lines = new ArrayList<>(text.lines().toList()).listIterator();
    this.interpolator = interpolator;
  }

  /**
   * Adds the file's variables to {@code result}.
   *
   * @param outer variables that take precedence over {@code result} in interpolation
   * @param raw whether to take values literally, with their quotes and comments
   */
  void parseInto(Map<String, String> result, Map<String, String> outer, boolean raw) {
    Map<String, String> visible = new HashMap<>(result);
    visible.putAll(outer);
    while (lines.hasNext()) {
      String line = lines.next();
      if (BLANK_OR_COMMENT.matcher(line).matches()) {
        continue;
      }
      Matcher assignment = ASSIGNMENT.matcher(line);
      if (!assignment.matches()) {
        throw new SourceLocation(file, lines.nextIndex(), "")
            .error("expected NAME=VALUE, or a comment that starts with '#'");
      }
      String name = assignment.group(1);
      String value = assignment.group(2);
      if (value == null) {
        value = outer.get(name);
      } else if (!raw) {
        SourceLocation location = new SourceLocation(file, lines.nextIndex(), name);
        value =
            interpolator.apply(
                unquote(value.replaceFirst("^\\h+", ""), location), visible, location);
      }
      if (value != null) {
        result.put(name, value);
        visible.put(name, outer.getOrDefault(name, value));
      }
    }
  }

  /** Returns the value with its literal dollar signs doubled. A quoted value may span lines. */
  private String unquote(String value, SourceLocation location) {
    if (!value.startsWith("'") && !value.startsWith("\"")) {
      return value.split("\\p{Zs}#", 2)[0].replaceFirst("(?<!\\h)\\h++$", "");
    }
    char quote = value.charAt(0);
    StringBuilder result = new StringBuilder();
    String line = value;
    int position = 1;
    while (position == line.length() || line.charAt(position) != quote) {
      if (position == line.length()) {
        if (!lines.hasNext()) {
          throw location.error("the closing quote is missing");
        }
        result.append('\n');
        line = lines.next();
        position = 0;
      } else if (quote == '"'
          && OCTAL_ESCAPE.matcher(line).region(position, line.length()).lookingAt()) {
        result.append((char) Integer.parseInt(line, position + 2, position + 5, 8));
        position += 5;
      } else if (line.charAt(position) == '\\' && position + 1 < line.length()) {
        result.append(unescape(line.charAt(position + 1), quote));
        position += 2;
      } else {
        result.append(line.charAt(position++));
      }
    }
    String rest = line.substring(position + 1);
    if (!BLANK_OR_COMMENT.matcher(rest).matches()) {
      if (!rest.contains("=")
          || !ASSIGNMENT.matcher(rest).matches()
          || ++sharedLines > MAX_SHARED_LINES) {
        throw location.error("text follows the closing quote; escape a quote with a backslash");
      }
      // Another assignment can follow on the same line.
      lines.previous();
      lines.set(rest);
    }
    return quote == '"' ? result.toString() : result.toString().replace("$", "$$");
  }

  private static String unescape(char escaped, char quote) {
    if (escaped == quote) {
      return String.valueOf(quote);
    }
    int index = "abfnrtv\\$".indexOf(escaped);
    if (quote == '\'' || index < 0) {
      return "\\" + escaped;
    }
    return escaped == '$' ? "$$" : String.valueOf("\007\b\f\n\r\t\013\\".charAt(index));
  }
}
