package kontiki.node.gateway.objects;

import java.util.Optional;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.PathMatcher;
import kontiki.node.gateway.route.RouteRegex;

/**
 * Translates the paths of one Ingress into path matchers.
 *
 * @param isNginx whether the defaults of ingress-nginx apply
 * @param isTraefik whether the Ingress was written for Traefik
 */
record IngressPathTranslator(
    IngressNamespaceState shared,
    IngressProblemCollector problems,
    boolean isNginx,
    boolean isTraefik) {
  private static final int MAX_BLOCKED_PREFIX = 100;

  /** Turns the paths of other Ingresses on a host into regular expressions. */
  void enableRegex(HostPattern host) {
    shared.regexHosts.add(host);
    if (isNginx) {
      shared.cluster.nginx.regexHosts.add(host);
    }
  }

  private boolean hasRegex(HostPattern host) {
    return shared.regexHosts.contains(host)
        || (isNginx && shared.cluster.nginx.regexHosts.contains(host));
  }

  /**
   * @param isIntended whether its own Ingress makes the path a regular expression
   */
  PathMatcher path(IngressPath entry, boolean isIntended) {
    if (entry.path().isEmpty()) {
      return PathMatcher.REST;
    }
    if (isNginx) {
      return hasRegex(entry.host()) ? expression(entry, isIntended) : literal(entry);
    }
    return isIntended || (hasRegex(entry.host()) && !entry.isLiteral())
        ? expression(entry, isIntended)
        : literal(entry);
  }

  /**
   * If only another Ingress on the host enabled regular expressions, a path may be meant literally
   * or as a pattern. A restriction covers both.
   */
  Optional<PathMatcher> alternativePathRule(IngressPath entry, IngressAnnotationSettings read) {
    if (!hasRegex(entry.host())
        || read.needsRegex(entry.path())
        || literalPrefix(entry.path()).equals(entry.path())) {
      return Optional.empty();
    }
    if (isNginx) {
      return Optional.of(PathMatcher.startsWith(entry.path()));
    }
    return Optional.of(entry.isLiteral() ? expression(entry, false) : literal(entry));
  }

  private PathMatcher literal(IngressPath entry) {
    String path = entry.path();
    if (isTraefik && !entry.isExact() && path.length() > 1 && path.endsWith("/")) {
      return new PathMatcher(PathMatcher.Kind.PREFIX, path, Optional.empty());
    }
    PathMatcher matcher = entry.isExact() ? PathMatcher.exact(path) : PathMatcher.prefix(path);
    return isNginx ? matcher.normalizing() : matcher;
  }

  /** Returns whether this is an Exact path {@code /} that ingress-nginx would never reach. */
  boolean isHiddenRoot(IngressPath entry) {
    return isNginx
        && entry.isExact()
        && entry.path().equals("/")
        && (hasRegex(entry.host()) || shared.cluster.nginx.appRoots.contains(entry.host()));
  }

  /**
   * @param isIntended false if only another Ingress on the host enabled regular expressions
   */
  private PathMatcher expression(IngressPath entry, boolean isIntended) {
    String path = entry.path();
    if (shared.isOverBudget()) {
      problems.block(
          "the regular expressions of this namespace compile to more than %d instructions. Its hosts are blocked until there are fewer or smaller ones"
              .formatted(IngressNamespaceState.MAX_EXPRESSION_SIZE));
      return unknownPath(entry);
    }
    try {
      boolean isBelowOnly =
          isNginx && !isIntended && !path.endsWith("/") && shared.cluster.nginx.hasExactTwin(entry);
      return shared.compile(path, isBelowOnly ? path + "/" : path);
    } catch (IllegalArgumentException e) {
      if (!isIntended) {
        return PathMatcher.startsWith(path);
      }
      problems.block(
          "a path cannot be used; lookarounds and backreferences are not supported: "
              + e.getMessage());
      return widened(entry);
    }
  }

  /** Returns the matcher for a location of a server-snippet. An invalid one blocks its hosts. */
  PathMatcher location(NginxSnippet.Location location) {
    String path = location.path();
    if (!location.modifier().startsWith("~")) {
      return location.modifier().equals("=")
          ? PathMatcher.exact(path)
          : PathMatcher.startsWith(path);
    }
    try {
      // On its own first, so that an unbalanced parenthesis cannot pair with the added ones.
      RouteRegex.compile(path);
      String flags = location.modifier().equals("~*") ? "i" : "";
      return new PathMatcher(
          PathMatcher.Kind.PATTERN,
          path,
          Optional.of(shared.compile("(?s" + flags + ").*(?:" + path + ").*")));
    } catch (IllegalArgumentException e) {
      problems.blockHosts("a location of its server-snippet cannot be used: " + e.getMessage());
      // Not ALL, which among the rules without a host would take other namespaces' requests.
      return PathMatcher.REST;
    }
  }

  /** Other controllers have their own patterns, such as {@code /admin/*}. */
  PathMatcher blockedPath(IngressPath entry, PathMatcher path) {
    boolean isPattern =
        entry.type().equals("ImplementationSpecific")
            && path.expression().isEmpty()
            && !literalPrefix(entry.path()).equals(entry.path());
    if (isPattern) {
      return widened(entry);
    }
    // By default, Traefik's prefix /admin also covers /admin.php.
    return isTraefik && path.kind() == PathMatcher.Kind.PREFIX && !path.text().isEmpty()
        ? PathMatcher.startsWith(entry.path())
        : path;
  }

  /** Returns a rule with an uncompilable pattern's rank, covering all paths that it could match. */
  private PathMatcher widened(IngressPath entry) {
    return shared.isOverBudget()
        ? unknownPath(entry)
        : shared.compile(entry.path(), RouteRegex.quote(blockedPrefix(entry.path())));
  }

  private static String blockedPrefix(String pattern) {
    int[] start = literalPrefix(pattern).codePoints().limit(MAX_BLOCKED_PREFIX).toArray();
    return new String(start, 0, start.length);
  }

  /** Returns a prefix of every path that the pattern can match. */
  private static String literalPrefix(String pattern) {
    String outsideGroups = pattern.replaceAll("\\([^()]*\\)", "");
    if (outsideGroups.contains("|")) {
      return "/";
    }
    int end = 0;
    while (end < pattern.length() && PathMatcher.METACHARACTERS.indexOf(pattern.charAt(end)) < 0) {
      end++;
    }
    boolean isLastOptional =
        end > 1 && end < pattern.length() && "*?{".indexOf(pattern.charAt(end)) >= 0;
    return pattern.substring(0, isLastOptional ? end - 1 : end);
  }

  /** Returns a rule for an untranslated path. All namespaces share the rules without a host. */
  PathMatcher unknownPath(IngressPath entry) {
    if (!entry.host().equals(HostPattern.EVERY)) {
      return PathMatcher.ALL;
    }
    return entry.path().isEmpty()
        ? PathMatcher.REST
        : PathMatcher.startsWith(blockedPrefix(entry.path()));
  }
}
