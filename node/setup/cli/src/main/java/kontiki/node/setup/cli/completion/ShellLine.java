package kontiki.node.setup.cli.completion;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a command up to the cursor, split into words. Quotes are removed, and {@code ~/} and
 * environment variables are expanded. Nothing is run.
 *
 * @param arguments the finished words after the program's name
 * @param current the word at the cursor, possibly empty
 * @param inQuotes whether the cursor is inside quotes
 */
public record ShellLine(List<String> arguments, String current, boolean inQuotes) {
  private static final Pattern VARIABLE = Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)})");

  public static ShellLine parse(String text, Map<String, String> environment) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    Matcher variable = VARIABLE.matcher(text);
    boolean started = false;
    char quote = 0;
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      if (quote == 0 && Character.isWhitespace(c)) {
        if (started) {
          words.add(word.toString());
        }
        word.setLength(0);
        started = false;
        continue;
      }
      if (text.startsWith("\\\n", at)) {
        at++;
        continue;
      }
      if (quote == 0 ? c == '\'' || c == '"' : c == quote) {
        quote = quote == 0 ? c : 0;
      } else if (c == '\\' && quote != '\'') {
        word.append(text, at + 1, Math.min(at + 2, text.length()));
        at++;
      } else if (quote != '\'' && variable.region(at, text.length()).lookingAt()) {
        String name = variable.group(variable.group(1) == null ? 2 : 1);
        word.append(environment.getOrDefault(name, variable.group()));
        at = variable.end() - 1;
      } else if (!started && text.startsWith("~/", at)) {
        word.append(environment.getOrDefault("HOME", "~"));
      } else {
        word.append(c);
      }
      started = true;
    }
    List<String> arguments =
        words.stream().dropWhile(one -> one.matches("\\w+=.*")).skip(1).toList();
    return new ShellLine(arguments, word.toString(), quote != 0);
  }

  /**
   * Returns the text that bash must insert for a value. Bash does not quote it, and replaces only
   * the part of the current word after the last '=', ':' or opening quote.
   *
   * @param replaced that part, as typed
   * @return empty if the value could have a special meaning inside the open quotes
   */
  public Optional<String> bashReplacement(String replaced, String value) {
    String rest = value.substring(current.length());
    // Bash leaves a lone backslash if two values differ only after it.
    String kept = replaced.replaceFirst("(?<!\\\\)((?:\\\\\\\\)*)\\\\$", "$1");
    if (inQuotes) {
      return rest.matches("[^'\"`$!\\\\]*") ? Optional.of(kept + rest) : Optional.empty();
    }
    return Optional.of(kept + rest.replaceAll("[\\p{ASCII}&&[^\\w.,:=/@%+-]]", "\\\\$0"));
  }
}
