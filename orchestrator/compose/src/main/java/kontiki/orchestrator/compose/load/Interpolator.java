package kontiki.orchestrator.compose.load;

import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Substitutes variables, and limits the total output for one project. Not thread-safe. */
final class Interpolator {
  private static final int MAX_DEPTH = 20;
  private static final int MAX_CHARACTERS = 16 << 20;
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern EXPRESSION =
      Pattern.compile("(" + NAME + ")(?:(:?)([-+?])(.*))?", Pattern.DOTALL);

  private final Consumer<String> warnings;
  private long characters;

  Interpolator(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /** Substitutes in all values of a tree, but not in its keys. */
  ComposeNode apply(ComposeNode node, Map<String, String> variables) {
    return node.value() instanceof String text
        ? node.withValue(apply(text, variables, node.location()))
        : node.map((_, child) -> apply(child, variables));
  }

  String apply(String text, Map<String, String> variables, SourceLocation location) {
    return expand(text, variables, location, 0);
  }

  private String expand(
      String text, Map<String, String> variables, SourceLocation location, int depth) {
    if (depth > MAX_DEPTH) {
      throw location.error("variables are nested more than " + MAX_DEPTH + " deep");
    }
    StringBuilder result = new StringBuilder();
    Matcher name = NAME.matcher(text);
    int position = 0;
    while (position < text.length()) {
      int before = result.length();
      char next = text.charAt(position++);
      if (next != '$') {
        result.append(next);
      } else if (text.startsWith("{", position)) {
        int close = closingBrace(text, position, location);
        result.append(evaluate(text.substring(position + 1, close), variables, location, depth));
        position = close + 1;
      } else if (name.region(position, text.length()).lookingAt()) {
        result.append(evaluate(name.group(), variables, location, depth));
        position = name.end();
      } else {
        result.append('$');
        position += text.startsWith("$", position) ? 1 : 0;
      }
      characters += Math.max(1, result.length() - before);
      if (characters > MAX_CHARACTERS) {
        throw location.error("the project exceeds the limit of 16 MiB after interpolation");
      }
    }
    return result.toString();
  }

  private static int closingBrace(String text, int start, SourceLocation location) {
    int open = 0;
    for (int i = start; i < text.length(); i++) {
      if (text.charAt(i) == '{') {
        open++;
      } else if (text.charAt(i) == '}' && --open == 0) {
        return i;
      }
    }
    throw location.error("'${' is not closed; write '$$' for a dollar sign");
  }

  private String evaluate(
      String expression, Map<String, String> variables, SourceLocation location, int depth) {
    Matcher parts = EXPRESSION.matcher(expression);
    if (!parts.matches()) {
      throw location.error("expected ${NAME} or ${NAME:-default}; write '$$' for a dollar sign");
    }
    String name = parts.group(1);
    String value = variables.getOrDefault(name, "");
    boolean isSet = ":".equals(parts.group(2)) ? !value.isEmpty() : variables.containsKey(name);
    if (parts.group(3) == null) {
      if (!isSet) {
        // A name in mixed case is often the rest of a password that contains a dollar sign.
        String subject = name.matches("[A-Z0-9_]+") ? "the variable " + name : "a variable";
        warnings.accept(
            location.format(
                subject + " is not set and is read as empty; write '$$' for a dollar sign"));
      }
      return value;
    }
    Supplier<String> argument = () -> expand(parts.group(4), variables, location, depth + 1);
    if (parts.group(3).equals("+")) {
      return isSet ? argument.get() : "";
    }
    if (!isSet && parts.group(3).equals("?")) {
      throw location.error("the required variable " + name + " has no value: " + argument.get());
    }
    return isSet ? value : argument.get();
  }
}
