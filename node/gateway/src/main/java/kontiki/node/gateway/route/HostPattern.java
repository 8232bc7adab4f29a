package kontiki.node.gateway.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * An exact or wildcard hostname of a route.
 *
 * @param name in lower case; for a wildcard, the part after {@code *.}; empty for all hosts
 */
public record HostPattern(Kind kind, String name) {

  /** How a pattern matches hosts. */
  public enum Kind {
    /** Exactly this name. */
    EXACT,
    /** One label followed by the name, as in Ingress. */
    ONE_LABEL,
    /** One or more labels followed by the name, as in the Gateway API. */
    LABELS,
    /** All hosts. */
    EVERY
  }

  public static final HostPattern EVERY = new HostPattern(Kind.EVERY, "");

  /**
   * Parses {@code a.example}, {@code *.example} or an empty string.
   *
   * @param wildcard the meaning of a {@code *}
   */
  public static HostPattern of(String text, Kind wildcard) {
    String lower = text.toLowerCase(Locale.ROOT);
    if (lower.isEmpty() || lower.equals("*")) {
      return EVERY;
    }
    return lower.startsWith("*.")
        ? new HostPattern(wildcard, lower.substring(2))
        : new HostPattern(Kind.EXACT, lower);
  }

  public boolean isWildcard() {
    return kind == Kind.ONE_LABEL || kind == Kind.LABELS;
  }

  /** Returns whether a lower-case host matches. */
  public boolean matches(String host) {
    return switch (kind) {
      case EXACT -> host.equals(name);
      case LABELS -> host.length() > name.length() + 1 && host.endsWith("." + name);
      case ONE_LABEL -> host.indexOf('.') > 0 && host.substring(host.indexOf('.') + 1).equals(name);
      case EVERY -> true;
    };
  }

  /** Returns this pattern and all patterns that include it, most specific first. */
  public List<HostPattern> covering() {
    List<HostPattern> patterns = new ArrayList<>();
    String parent = kind == Kind.EXACT ? parent(name) : name;
    if (kind == Kind.EXACT) {
      patterns.add(this);
    }
    if (kind != Kind.LABELS && !parent.isEmpty()) {
      patterns.add(new HostPattern(Kind.ONE_LABEL, parent));
    }
    for (; !parent.isEmpty(); parent = parent(parent)) {
      patterns.add(new HostPattern(Kind.LABELS, parent));
    }
    patterns.add(EVERY);
    return patterns;
  }

  private static String parent(String name) {
    int dot = name.indexOf('.');
    return dot < 0 ? "" : name.substring(dot + 1);
  }

  @Override
  public String toString() {
    return switch (kind) {
      case EXACT -> name;
      case ONE_LABEL, LABELS -> "*." + name;
      case EVERY -> "*";
    };
  }
}
