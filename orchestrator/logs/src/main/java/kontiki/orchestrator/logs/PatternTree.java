package kontiki.orchestrator.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The structure of an RE2 pattern, which RE2/J does not expose. */
sealed interface PatternTree {
  /**
   * One character.
   *
   * @param syntax the pattern for it, such as {@code a}, {@code \d} or {@code [a-f]}
   * @param literal its code point, or -1 if it is not a plain character
   */
  record Atom(String syntax, int literal) implements PatternTree {}

  /** A condition that consumes no character, such as {@code ^} or {@code \b}. */
  record Assertion(String syntax) implements PatternTree {}

  /**
   * @param max -1 for no limit
   */
  record Repeat(PatternTree item, int min, int max) implements PatternTree {}

  /** Alternatives, each a sequence. */
  record Group(List<List<PatternTree>> branches) implements PatternTree {}

  /** Parses a valid pattern. Returns null if it has flag groups, quoting or octal escapes. */
  static @Nullable Group parse(String pattern) {
    return Parser.UNSUPPORTED.matcher(pattern).find() ? null : new Parser(pattern).group();
  }

  /** Parses one pattern. */
  final class Parser {
    private static final Pattern UNSUPPORTED = Pattern.compile("\\(\\?[^:P<]|\\\\[Q0-9]|-\\[:");
    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:\\^?[a-z]+:]");
    private static final Pattern REPEAT =
        Pattern.compile("(?:([*+?])|\\{(0|[1-9]\\d*)(,(0|[1-9]\\d*)?)?})\\??");
    private static final Pattern LONG_ESCAPE = Pattern.compile("\\\\(?:[xpP]\\{[^}]*}|x..|[pP].)");

    private final String pattern;
    private int position;

    private Parser(String pattern) {
      this.pattern = pattern;
    }

    private Group group() {
      List<List<PatternTree>> branches = new ArrayList<>();
      do {
        List<PatternTree> sequence = new ArrayList<>();
        while (position < pattern.length() && "|)".indexOf(pattern.charAt(position)) < 0) {
          sequence.add(repeated(item()));
        }
        branches.add(sequence);
      } while (skip("|"));
      position++;
      return new Group(branches);
    }

    private PatternTree item() {
      int start = position;
      if (skip("(")) {
        if (!skip("?:") && skip("?")) {
          position = pattern.indexOf('>', position) + 1;
        }
        return group();
      }
      if (skip("^") || skip("$") || skip("\\b") || skip("\\B") || skip("\\A") || skip("\\z")) {
        return new Assertion(pattern.substring(start, position));
      }
      int literal = skip("[") ? skipClass() : skip(".") ? -1 : character();
      return new Atom(pattern.substring(start, position), literal);
    }

    private int skipClass() {
      var _ = skip("^");
      do {
        Matcher named = NAMED_CLASS.matcher(pattern).region(position, pattern.length());
        if (named.lookingAt()) {
          position = named.end();
        } else {
          var _ = character();
        }
      } while (!skip("]"));
      return -1;
    }

    private int character() {
      Matcher escape = LONG_ESCAPE.matcher(pattern).region(position, pattern.length());
      if (escape.lookingAt()) {
        position = escape.end();
        return -1;
      }
      boolean escaped = skip("\\");
      int character = pattern.codePointAt(position);
      position += Character.charCount(character);
      return escaped && Character.isLetter(character) ? -1 : character;
    }

    private PatternTree repeated(PatternTree item) {
      Matcher repeat = REPEAT.matcher(pattern).region(position, pattern.length());
      if (!repeat.lookingAt()) {
        return item;
      }
      position = repeat.end();
      String operator = repeat.group(1);
      if (operator != null) {
        return repeated(
            new Repeat(item, operator.equals("+") ? 1 : 0, operator.equals("?") ? 1 : -1));
      }
      int min = Integer.parseInt(repeat.group(2));
      int max = repeat.group(4) == null ? -1 : Integer.parseInt(repeat.group(4));
      return repeated(new Repeat(item, min, repeat.group(3) == null ? min : max));
    }

    private boolean skip(String text) {
      boolean found = pattern.startsWith(text, position);
      position += found ? text.length() : 0;
      return found;
    }
  }
}
