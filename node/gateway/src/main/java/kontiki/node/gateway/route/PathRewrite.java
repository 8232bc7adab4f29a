package kontiki.node.gateway.route;

/** Rewrites the path of a request. */
public sealed interface PathRewrite {

  /** Returns the new path. Neither the argument nor the result has a query. */
  String apply(String path);

  /** Returns the new path and query. */
  default String applyToTarget(String target) {
    int queryStart = target.indexOf('?');
    return queryStart < 0
        ? apply(target)
        : apply(target.substring(0, queryStart)) + target.substring(queryStart);
  }

  /** Replaces the query too. */
  record WithQuery(String target) implements PathRewrite {
    @Override
    public String apply(String path) {
      return target.split("\\?", 2)[0];
    }

    @Override
    public String applyToTarget(String sent) {
      return target;
    }
  }

  /** Replaces the whole path. */
  record FullPath(String text) implements PathRewrite {
    @Override
    public String apply(String path) {
      return text;
    }
  }

  /** Replaces the matched prefix, which has no trailing slash, as in {@link PathMatcher#prefix}. */
  record Prefix(String prefix, String text) implements PathRewrite {
    @Override
    public String apply(String path) {
      // The client may have percent-encoded the prefix, so it is skipped by counting segments.
      int end = 0;
      for (long left = prefix.chars().filter(c -> c == '/').count(); left > 0; left--) {
        int slash = path.indexOf('/', end + 1);
        end = slash < 0 ? path.length() : slash;
      }
      String begin = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
      String joined = begin + path.substring(end);
      return joined.isEmpty() ? "/" : joined;
    }
  }
}
