package kontiki.orchestrator.logs;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/**
 * Decides which lines a search returns. RE2/J and the JSON parser are slow, so they only see lines
 * that contain the literals that a match requires and pass a {@link PatternPrefilter}. Thread-safe.
 */
public final class LogMatcher {
  public static final int MAX_PATTERN_LENGTH = 1024;
  public static final int MAX_FIELDS = 16;

  /** The limit on compiled instructions. The time to match a byte grows with their number. */
  private static final int MAX_PROGRAM_SIZE = 2000;

  private static final int CHECKPOINT_CHARS = 512;

  private final List<LiteralFinder> finders = new ArrayList<>();
  private final @Nullable Pattern pattern;
  private final @Nullable PatternPrefilter prefilter;
  private final List<FieldCondition> fields;

  private LogMatcher(String expression, boolean ignoreCase, List<FieldCondition> fields) {
    this.fields = fields;
    Pattern compiled = compile(expression, ignoreCase);
    boolean flagInPattern = expression.startsWith("(?i)");
    boolean folds = ignoreCase || flagInPattern;
    PatternTree.Group tree = PatternTree.parse(expression.substring(flagInPattern ? 4 : 0));
    RequiredLiterals literals =
        tree == null ? RequiredLiterals.NONE : RequiredLiterals.of(tree, folds);
    pattern = expression.isEmpty() || literals.exact() ? null : compiled;
    prefilter = pattern == null || tree == null ? null : new PatternPrefilter(tree, folds);
    require(literals, folds);
    fields.forEach(field -> require(field.literals(), ignoreCase));
  }

  private void require(RequiredLiterals literals, boolean ignoreCase) {
    if (!literals.anyOf().isEmpty()) {
      finders.add(new LiteralFinder(literals.anyOf(), ignoreCase));
    }
  }

  /**
   * Returns a matcher for lines that contain {@code text} and meet all field conditions.
   *
   * @param text an RE2 pattern, or a substring if {@code fixed}; empty matches every line
   * @param fields conditions such as {@code level=error}
   * @throws IllegalArgumentException with a message for the user
   */
  public static LogMatcher of(String text, boolean fixed, boolean ignoreCase, List<String> fields) {
    if (text.length() > MAX_PATTERN_LENGTH) {
      throw new IllegalArgumentException(
          "the pattern has %d characters, but the limit is %d"
              .formatted(text.length(), MAX_PATTERN_LENGTH));
    }
    if (fields.size() > MAX_FIELDS) {
      throw new IllegalArgumentException("at most " + MAX_FIELDS + " field conditions are allowed");
    }
    return new LogMatcher(
        fixed ? Pattern.quote(text) : text,
        ignoreCase,
        fields.stream().map(field -> FieldCondition.parse(field, ignoreCase)).toList());
  }

  private static Pattern compile(String expression, boolean ignoreCase) {
    try {
      // Alone first: after a flag group, RE2/J accepts some patterns that are invalid.
      var _ = RegularExpressions.compile(expression, MAX_PROGRAM_SIZE);
      return RegularExpressions.compile(
          (ignoreCase ? "(?mi)" : "(?m)") + expression, MAX_PROGRAM_SIZE);
    } catch (PatternSyntaxException invalid) {
      throw new IllegalArgumentException(
          "invalid pattern: %s; use RE2 syntax with small repeat counts, or search for a fixed string"
              .formatted(invalid.getDescription()),
          invalid);
    }
  }

  /** Whether there is no condition. */
  public boolean matchesEverything() {
    return finders.isEmpty() && pattern == null && fields.isEmpty();
  }

  /**
   * Skips text that cannot match, at gigabytes a second. The block may hold many lines with any
   * prefixes. A line that is split into parts must be joined and passed to {@link #matches}.
   *
   * @return an index in {@code [from, to)} such that no line that ends before it matches, or -1 if
   *     no line in the range matches; {@code from} if the conditions require no literal
   */
  public int nextCandidate(byte[] block, int from, int to) {
    if (finders.isEmpty()) {
      return from < to ? from : -1;
    }
    return finders.getFirst().find(block, from, to);
  }

  /** Whether the message {@code text[from, to)}, without its final newline, matches. */
  public boolean matches(byte[] text, int from, int to) {
    return matches(text, from, to, () -> {});
  }

  /**
   * Like {@link #matches(byte[], int, int)}. One long line can take a pattern many seconds.
   *
   * @param checkpoint runs every few milliseconds during slow work, and may wait or throw
   */
  public boolean matches(byte[] text, int from, int to, Runnable checkpoint) {
    for (int i = 0; i < finders.size(); i++) {
      if (finders.get(i).find(text, from, to) < 0) {
        return false;
      }
    }
    if (prefilter != null && !prefilter.mayMatch(text, from, to)) {
      return false;
    }
    if (pattern == null && fields.isEmpty()) {
      return true;
    }
    checkpoint.run();
    String line = new String(text, from, to - from, StandardCharsets.UTF_8);
    CharSequence input =
        line.length() < CHECKPOINT_CHARS ? line : new CheckedText(line, checkpoint);
    return fields.stream().allMatch(field -> field.matches(line))
        && (pattern == null || pattern.matcher(input).find());
  }

  /** A line that runs the checkpoint while RE2/J reads it. */
  private record CheckedText(String line, Runnable checkpoint) implements CharSequence {
    @Override
    public char charAt(int index) {
      if (index % CHECKPOINT_CHARS == 0) {
        checkpoint.run();
      }
      return line.charAt(index);
    }

    @Override
    public int length() {
      return line.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return line.subSequence(start, end);
    }

    @Override
    public String toString() {
      return line;
    }
  }

  public boolean matches(String message) {
    byte[] text = message.getBytes(StandardCharsets.UTF_8);
    return matches(text, 0, text.length);
  }
}
