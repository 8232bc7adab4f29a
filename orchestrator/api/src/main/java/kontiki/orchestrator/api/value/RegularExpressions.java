package kontiki.orchestrator.api.value;

import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;

/**
 * Compiles user-supplied regular expressions. RE2/J matches in linear time but does not limit the
 * compiled size, so {@code ((a{1000}){1000}){1000}} would exhaust any heap. This class therefore
 * estimates the size first, in one pass. All expressions from API objects must be compiled here.
 */
public final class RegularExpressions {
  /** The default limit on the compiled size, in instructions of about 50 bytes. */
  public static final int MAX_SIZE = 20_000;

  /** The limit on the product of nested repeat counts, as in RE2 and Go. */
  private static final int MAX_REPEATS = 1000;

  /** These limits bound RE2/J's recursion over groups, alternatives and optional parts. */
  private static final int MAX_BRANCHES = 3000;

  private static final int MAX_DEPTH = 200;

  /** A class such as {@code \pL} compiles to a table of several kilobytes. */
  private static final int UNICODE_CLASS_SIZE = 100;

  private static final Pattern REPEAT = Pattern.compile("\\{(\\d{1,9})(,(\\d{1,9})?)?}");

  private static final Pattern HEX_ESCAPE = Pattern.compile("\\{0*(\\p{XDigit}{1,6})}");
  private static final Pattern CLASS_ESCAPE = Pattern.compile("\\\\[dDsSwWpP]");

  private record Cost(long size, long branches, long repeats) {
    static final Cost NONE = new Cost(0, 0, 1);
    static final Cost CHARACTER = new Cost(1, 0, 1);
    static final Cost BRANCH = new Cost(1, 1, 1);

    Cost plus(Cost other) {
      return new Cost(
          size + other.size, branches + other.branches, Math.max(repeats, other.repeats));
    }

    Cost repeated(long min, long max) {
      long copies = Math.max(1, Math.max(min, max));
      return new Cost(
          size * copies + Math.max(0, max - min), branches * copies + 1, repeats * copies);
    }
  }

  private final String text;
  private final int maxSize;
  private final Deque<Cost> outerGroups = new ArrayDeque<>();
  private Cost group = Cost.NONE;
  private Cost last = Cost.NONE;
  private long tables;
  private int position;
  private boolean ignoresCase;

  private RegularExpressions(String text, int maxSize) {
    this.text = text;
    this.maxSize = maxSize;
  }

  /**
   * Compiles an expression of at most {@link #MAX_SIZE} instructions.
   *
   * @throws PatternSyntaxException if it is invalid or too large
   */
  public static com.google.re2j.Pattern compile(String text) {
    return compile(text, MAX_SIZE);
  }

  /**
   * Compiles an expression of at most {@code maxSize} instructions.
   *
   * @throws PatternSyntaxException if it is invalid or too large
   */
  public static com.google.re2j.Pattern compile(String text, int maxSize) {
    new RegularExpressions(text, maxSize).measure();
    return com.google.re2j.Pattern.compile(text);
  }

  /**
   * Returns the estimated number of compiled instructions, or 0 if {@link #compile} would reject
   * the expression as too large.
   */
  public static long size(String text) {
    try {
      return new RegularExpressions(text, MAX_SIZE).measure();
    } catch (PatternSyntaxException neverCompiled) {
      return 0;
    }
  }

  private long measure() {
    while (position < text.length()) {
      char c = text.charAt(position++);
      switch (c) {
        case '\\' -> escape();
        case '[' -> characterClass();
        case '(' -> open();
        case ')' -> close();
        case '{' -> repeat();
        case '?', '*', '+' -> last = last.plus(Cost.BRANCH);
        case '|', '^', '$' -> next(Cost.BRANCH);
        default -> literal(c);
      }
      check(group.plus(last));
    }
    return group.plus(last).size() + tables;
  }

  private void next(Cost item) {
    group = group.plus(last);
    last = item;
  }

  private void literal(int character) {
    checkFolding(character, character);
    next(Cost.CHARACTER);
  }

  /** RE2/J loops forever when it case-folds these nine letters. */
  private void checkFolding(int from, int to) {
    if (ignoresCase && from <= 0x1c88 && to >= 0x1c80) {
      throw syntaxError("U+1C80 to U+1C88 cannot be matched case-insensitively");
    }
  }

  private void open() {
    int end = position + 1;
    while (end < text.length() && "imsU-".indexOf(text.charAt(end)) >= 0) {
      end++;
    }
    ignoresCase |=
        text.startsWith("?", position)
            && text.substring(position, Math.min(end, text.length())).contains("i");
    if (text.startsWith("?", position) && text.startsWith(")", end)) {
      position = end + 1; // A flags-only group: a repeat after it applies to the preceding item.
      return;
    }
    outerGroups.push(group.plus(last));
    group = Cost.BRANCH;
    last = Cost.NONE;
    if (text.startsWith("?", position)) {
      position++;
    }
    if (outerGroups.size() > MAX_DEPTH) {
      throw syntaxError("expression nests too deeply");
    }
  }

  private void close() {
    if (!outerGroups.isEmpty()) {
      last = group.plus(last).plus(Cost.BRANCH);
      group = outerGroups.pop();
    }
  }

  private void repeat() {
    var counts = REPEAT.matcher(text).region(position - 1, text.length());
    if (!counts.lookingAt()) {
      next(Cost.CHARACTER);
      return;
    }
    long min = Long.parseLong(counts.group(1));
    last = last.repeated(min, counts.group(3) == null ? min : Long.parseLong(counts.group(3)));
    position = counts.end();
  }

  private void escape() {
    if (text.startsWith("Q", position)) {
      int end = text.indexOf("\\E", position);
      for (int i = position + 1; i < (end < 0 ? text.length() : end); i++) {
        literal(text.charAt(i));
      }
      position = end < 0 ? text.length() : end + 2;
      return;
    }
    if (position < text.length() && "AbBz".indexOf(text.charAt(position)) >= 0) {
      position++;
      next(Cost.BRANCH);
    } else {
      literal(escaped());
    }
  }

  /** Reads the escape after a backslash and returns its character, or a placeholder for it. */
  private int escaped() {
    char kind = position < text.length() ? text.charAt(position++) : '\\';
    if ("pPx".indexOf(kind) < 0) {
      return kind;
    }
    int end =
        text.startsWith("{", position)
            ? text.indexOf('}', position)
            : position + (kind == 'x' ? 1 : 0);
    if (end < 0 || end >= text.length()) {
      throw syntaxError("invalid escape sequence");
    }
    var digits = HEX_ESCAPE.matcher(text).region(position, end + 1);
    position = end + 1;
    tables += kind == 'x' ? 0 : UNICODE_CLASS_SIZE;
    return kind == 'x' && digits.matches() ? Integer.parseInt(digits.group(1), 16) : kind;
  }

  private void characterClass() {
    position += text.startsWith("^", position) ? 1 : 0;
    int first = position; // A "]" here is a member, and may start a range.
    while (position < text.length() && (text.charAt(position) != ']' || position == first)) {
      tables++;
      check(Cost.NONE);
      if (text.startsWith("[:", position) && text.indexOf(":]", position) >= 0) {
        position = text.indexOf(":]", position) + 2;
      } else {
        boolean isClass = CLASS_ESCAPE.matcher(text).region(position, text.length()).lookingAt();
        int from = classCharacter();
        boolean isRange =
            !isClass && text.startsWith("-", position) && !text.startsWith("-]", position);
        position += isRange ? 1 : 0;
        checkFolding(from, isRange ? classCharacter() : from);
      }
    }
    position++;
    next(Cost.CHARACTER);
  }

  private int classCharacter() {
    if (position >= text.length()) {
      return ']';
    }
    int character = text.codePointAt(position);
    position += Character.charCount(character);
    return character == '\\' ? escaped() : character;
  }

  private void check(Cost cost) {
    if (cost.repeats() > MAX_REPEATS) {
      throw syntaxError("invalid repeat count");
    }
    if (cost.size() + tables > maxSize || cost.branches() > MAX_BRANCHES) {
      throw syntaxError("expression too large");
    }
  }

  private PatternSyntaxException syntaxError(String reason) {
    return new PatternSyntaxException(
        reason, text.length() > 80 ? text.substring(0, 80) + "..." : text);
  }
}
