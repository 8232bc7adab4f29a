package kontiki.node.gateway.route;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.value.RegularExpressions;

/**
 * An RE2 regular expression that must match a whole text. Matching takes time linear in the text,
 * whatever pattern a route specifies.
 */
public record RouteRegex(Pattern pattern) {
  /** The limit on the compiled size, in instructions. Matching runs on the event loop. */
  public static final int MAX_SIZE = 1_000;

  /** Compiles an expression, or throws IllegalArgumentException saying why it is invalid. */
  public static RouteRegex compile(String text) {
    try {
      return new RouteRegex(RegularExpressions.compile(text, MAX_SIZE));
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a valid RE2 regular expression: " + e.getDescription(), e);
    }
  }

  /** Returns an expression that matches this text literally. */
  public static String quote(String text) {
    return Pattern.quote(text);
  }

  public boolean matches(String text) {
    return pattern.matches(text);
  }

  boolean occursIn(String text) {
    return pattern.matcher(text).find();
  }

  boolean matchesStart(String text) {
    return pattern.matcher(text).lookingAt();
  }

  /** Returns the first nine groups; a group that captured nothing is empty. */
  List<String> groupsAtStart(String text) {
    Matcher match = pattern.matcher(text);
    return match.lookingAt()
        ? IntStream.rangeClosed(1, Math.min(9, match.groupCount()))
            .mapToObj(group -> Objects.requireNonNullElse(match.group(group), ""))
            .toList()
        : List.of();
  }

  /** Returns the compiled size, in instructions. */
  public int size() {
    return pattern.programSize();
  }

  long cost(String text) {
    return (long) size() * text.length();
  }
}
