package kontiki.node.gateway.route;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Matches the paths of a route.
 *
 * @param text begins with a slash; a prefix with a trailing slash matches only below it
 * @param expression the compiled {@code text}, if it is a pattern
 * @param normalizes whether an exact path or a prefix is compared with the normalized path
 */
public record PathMatcher(
    Kind kind, String text, Optional<RouteRegex> expression, boolean normalizes) {

  /** How a path is compared. */
  public enum Kind {
    /** Every path, before all other rules. */
    ALL(0),
    /** The whole path. */
    EXACT(1),
    /** The whole path, by a regular expression. */
    PATTERN(2),
    /** A prefix of whole segments. */
    PREFIX(3),
    /** As in nginx: the beginning of the normalized path, as text or by a regular expression. */
    START(3),
    /** Any path that no other rule matches. */
    REST(4);

    /** Rules with a lower rank are tried first. */
    final int rank;

    Kind(int rank) {
      this.rank = rank;
    }
  }

  /** The characters that have a meaning in a regular expression. */
  public static final String METACHARACTERS = "\\.+*?()|[]{}^$";

  /** Each step of a match copies the positions of all groups. */
  private static final int MAX_GROUPS = 32;

  public static final PathMatcher ALL = new PathMatcher(Kind.ALL, "");
  public static final PathMatcher REST = new PathMatcher(Kind.REST, "");

  public PathMatcher(Kind kind, String text, Optional<RouteRegex> expression) {
    this(kind, text, expression, false);
  }

  private PathMatcher(Kind kind, String text) {
    this(kind, text, Optional.empty());
  }

  public static PathMatcher exact(String path) {
    return new PathMatcher(Kind.EXACT, path);
  }

  /** {@code /a/b} and {@code /a/b/} both match {@code /a/b} and everything below it. */
  public static PathMatcher prefix(String path) {
    return new PathMatcher(Kind.PREFIX, stripTrailingSlashes(path));
  }

  /** Matches paths that begin with a text, even in the middle of a segment. */
  public static PathMatcher startsWith(String text) {
    return new PathMatcher(Kind.START, PercentEncoding.toBytes(text));
  }

  /**
   * Matches paths whose beginning matches a regular expression, ignoring case.
   *
   * @param text its length ranks the rule
   * @throws IllegalArgumentException if the expression is invalid
   */
  public static PathMatcher startsWithPattern(String text, String expression) {
    RouteRegex compiled = RouteRegex.compile("(?is)" + PercentEncoding.toBytes(expression));
    if (compiled.pattern().groupCount() > MAX_GROUPS) {
      throw new IllegalArgumentException(
          "it has more than %s groups; write (?:...) for those that are not needed"
              .formatted(MAX_GROUPS));
    }
    return new PathMatcher(Kind.START, text, Optional.of(compiled));
  }

  /** Returns a copy that, like nginx, merges the slashes of a path and decodes {@code %2F}. */
  public PathMatcher normalizing() {
    return new PathMatcher(kind, text, expression, true);
  }

  boolean isStartPattern() {
    return kind == Kind.START && expression.isPresent();
  }

  boolean hasGroups() {
    return isStartPattern() && expression.orElseThrow().pattern().groupCount() > 0;
  }

  /** Returns the length of the rule's literal prefix. */
  int literalLength() {
    if (expression.isEmpty()) {
      return kind == Kind.PREFIX ? text.length() + 1 : text.length();
    }
    return (int) text.chars().takeWhile(c -> METACHARACTERS.indexOf(c) < 0).count();
  }

  private static String stripTrailingSlashes(String path) {
    int end = path.length();
    while (end > 0 && path.charAt(end - 1) == '/') {
      end--;
    }
    return path.substring(0, end);
  }

  boolean matches(GatewayRequestPath path) {
    String sent = normalizes ? PercentEncoding.toText(path.normalized()) : path.text();
    return switch (kind) {
      case EXACT -> sent.equals(text);
      case PATTERN -> expression.orElseThrow().matches(sent);
      case PREFIX -> sent.startsWith(text) && endsSegment(sent);
      case START ->
          expression.isPresent()
              ? expression.get().matchesStart(path.normalized())
              : path.normalized().startsWith(text);
      case ALL, REST -> true;
    };
  }

  /** Also ignores case and a trailing slash, as many backends do. */
  boolean matchesLeniently(GatewayRequestPath path) {
    return switch (kind) {
      case EXACT -> stripTrailingSlashes(path.text()).equalsIgnoreCase(stripTrailingSlashes(text));
      case PATTERN ->
          matches(path) || expression.orElseThrow().matches(path.text().toLowerCase(Locale.ROOT));
      case PREFIX -> startsWithIgnoreCase(path.text()) && endsSegment(path.text());
      case START ->
          expression.isPresent() ? matches(path) : startsWithIgnoreCase(path.normalized());
      case ALL, REST -> true;
    };
  }

  private boolean startsWithIgnoreCase(String path) {
    return path.regionMatches(true, 0, text, 0, text.length());
  }

  private boolean endsSegment(String path) {
    return text.endsWith("/")
        || path.length() == text.length()
        || path.charAt(text.length()) == '/';
  }

  /** Returns the captured groups, as decoded byte strings. */
  List<String> groups(GatewayRequestPath path) {
    return expression.map(pattern -> pattern.groupsAtStart(path.normalized())).orElse(List.of());
  }
}
