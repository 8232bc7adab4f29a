package kontiki.orchestrator.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Literals of which every match of a pattern contains at least one.
 *
 * @param anyOf empty if none are known
 * @param exact whether containing one of them is also enough to match
 */
record RequiredLiterals(List<String> anyOf, boolean exact) {
  static final RequiredLiterals NONE = new RequiredLiterals(List.of(), false);

  private static final int MAX_LITERALS = 16;

  /** Flag groups, quoting and numeric escapes, which the analysis does not handle. */
  private static final Pattern UNSUPPORTED = Pattern.compile("\\(\\?[^:P<]|\\\\[QxpP0-9]|\\[:");

  private static final Pattern REPEAT = Pattern.compile("[*+?]|\\{(\\d+)(,\\d*)?}");

  /** Analyzes a valid RE2 pattern. */
  static RequiredLiterals of(String pattern, boolean ignoreCase) {
    return UNSUPPORTED.matcher(pattern).find()
        ? NONE
        : new Parser(pattern, ignoreCase).alternatives();
  }

  /** Prefers the literals that are likely to be rarer, and this on a tie. */
  RequiredLiterals orBetter(RequiredLiterals other) {
    return other.shortest() > shortest() ? other : this;
  }

  private int shortest() {
    return anyOf.stream().mapToInt(String::length).min().orElse(0);
  }

  private static final class Parser {
    private final String pattern;
    private final boolean ignoreCase;
    private int position;

    Parser(String pattern, boolean ignoreCase) {
      this.pattern = pattern;
      this.ignoreCase = ignoreCase;
    }

    RequiredLiterals alternatives() {
      List<String> all = new ArrayList<>();
      boolean exact = true;
      boolean known = true;
      do {
        RequiredLiterals branch = sequence();
        all.addAll(branch.anyOf());
        exact &= branch.exact();
        known &= !branch.anyOf().isEmpty();
      } while (skip("|"));
      return known && all.size() <= MAX_LITERALS ? new RequiredLiterals(all, exact) : NONE;
    }

    private RequiredLiterals sequence() {
      RequiredLiterals best = NONE;
      StringBuilder run = new StringBuilder();
      boolean exact = true;
      while (position < pattern.length() && "|)".indexOf(pattern.charAt(position)) < 0) {
        boolean isGroup = skip("(");
        RequiredLiterals group = isGroup ? group() : NONE;
        int character = isGroup ? -1 : character();
        int end = position;
        boolean optional = skipRepeats();
        if (character >= 0 && !optional) {
          run.appendCodePoint(character);
        }
        if (character < 0 || position > end) {
          best = best.orBetter(literal(run)).orBetter(optional ? NONE : group);
          run.setLength(0);
          exact = false;
        }
      }
      return new RequiredLiterals(best.orBetter(literal(run)).anyOf(), exact);
    }

    private static RequiredLiterals literal(StringBuilder run) {
      return run.isEmpty() ? NONE : new RequiredLiterals(List.of(run.toString()), false);
    }

    private RequiredLiterals group() {
      if (!skip("?:") && skip("?")) {
        position = pattern.indexOf('>', position) + 1;
      }
      RequiredLiterals inner = alternatives();
      position++;
      return inner;
    }

    /** Reads one item and returns its character, or -1 if it is not a single literal. */
    private int character() {
      int character = pattern.codePointAt(position);
      position += Character.charCount(character);
      if (character == '\\') {
        char escaped = pattern.charAt(position++);
        return escaped > 0x7f || Character.isLetter(escaped) ? -1 : escaped;
      }
      if (character == '[') {
        var _ = skip("^");
        do {
          position += pattern.charAt(position) == '\\' ? 2 : 1;
        } while (!skip("]"));
        return -1;
      }
      boolean hasOtherCase =
          Character.toUpperCase(character) != Character.toLowerCase(character)
              || Character.isLowerCase(character);
      boolean needsFolding = ignoreCase && character > 0x7f && hasOtherCase;
      // U+FFFD also matches invalid bytes.
      return needsFolding || ".^$\uFFFD".indexOf(character) >= 0 ? -1 : character;
    }

    /** Returns whether the repeats allow the item before them to be absent. */
    private boolean skipRepeats() {
      boolean optional = false;
      Matcher repeat = REPEAT.matcher(pattern);
      while (repeat.region(position, pattern.length()).lookingAt()) {
        optional |= "*?".contains(repeat.group()) || repeat.group().startsWith("{0");
        position = repeat.end();
      }
      return optional;
    }

    private boolean skip(String text) {
      boolean found = pattern.startsWith(text, position);
      position += found ? text.length() : 0;
      return found;
    }
  }
}
