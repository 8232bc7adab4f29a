package kontiki.node.gateway.gatewayapi;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kontiki.node.gateway.route.Condition;
import kontiki.node.gateway.route.Expression;
import kontiki.node.gateway.route.PathRule;
import kontiki.node.gateway.route.RequestHead;

/**
 * Reads the matches of HTTPRoutes and GRPCRoutes. An unusable part is reported and left out. That
 * widens the match, so the invalid rule rejects every request that it could have been meant for.
 * Used for one translation; not thread-safe.
 */
final class Matches {
  /** The total compiled size of a namespace's regular expressions, in instructions. */
  static final int MAX_EXPRESSION_SIZE_PER_NAMESPACE = 20_000;

  private static final int MIN_EXPRESSION_SIZE = 20;
  private static final int MAX_LITERAL_LENGTH = 100;
  private static final String REGULAR = "RegularExpression";
  private static final String EXACT = "Exact";
  private static final String PREFIX = "PathPrefix";

  /** The default match of a rule without matches. */
  static final Condition ALL = Condition.of(PathRule.prefix("/"));

  private final String namespace;
  private final NamespaceQuota expressions;
  private final Consumer<String> problems;

  Matches(String namespace, NamespaceQuota expressions, Consumer<String> problems) {
    this.namespace = namespace;
    this.expressions = expressions;
    this.problems = problems;
  }

  Condition http(Fields match) {
    return new Condition(
        Condition.Ports.BOTH,
        attempt(() -> httpPath(match.object("path"))).orElse(ALL.path()),
        match.text("method"),
        fields(match.objects("headers")),
        fields(match.objects("queryParams")));
  }

  /** A gRPC call is a POST to {@code /SERVICE/METHOD}. */
  Condition grpc(Fields match) {
    return new Condition(
        Condition.Ports.BOTH,
        attempt(() -> grpcPath(match.object("method"))).orElse(ALL.path()),
        Optional.of("POST"),
        fields(match.objects("headers")),
        List.of());
  }

  private <T> Optional<T> attempt(Supplier<T> reading) {
    try {
      return Optional.of(reading.get());
    } catch (IllegalArgumentException invalid) {
      problems.accept(Finding.describe(invalid));
      return Optional.empty();
    }
  }

  private PathRule httpPath(Fields path) {
    String value = path.text("value", "/");
    return switch (path.text("type", PREFIX)) {
      case PREFIX -> PathRule.prefix(decoded(value));
      case EXACT -> PathRule.exact(decoded(value));
      case REGULAR -> pattern(value);
      default -> throw path.unsupported("type");
    };
  }

  /** Request paths are compared after percent-decoding. */
  private static String decoded(String path) {
    return RequestHead.of(false, "GET", "", path, name -> Optional.empty()).path();
  }

  private PathRule grpcPath(Fields call) {
    String service = call.text("service", "");
    String method = call.text("method", "");
    String type = call.text("type", EXACT);
    if (type.equals(REGULAR)) {
      return pattern("/" + element(service) + "/" + element(method));
    }
    if (!type.equals(EXACT)) {
      throw call.unsupported("type");
    }
    if (method.isEmpty()) {
      return PathRule.prefix("/" + service);
    }
    return service.isEmpty()
        ? pattern("/[^/]+/" + Expression.quoted(method))
        : PathRule.exact("/" + service + "/" + method);
  }

  private static String element(String expression) {
    return expression.isEmpty() ? "[^/]+" : "(?:" + expression + ")";
  }

  private PathRule pattern(String text) {
    return attempt(() -> compiledPath(text)).orElseGet(() -> widened(text));
  }

  private PathRule compiledPath(String text) {
    return new PathRule(PathRule.Kind.PATTERN, text, Optional.of(compile(text)));
  }

  /** Returns a rule for all paths that begin with the literal prefix of an unusable expression. */
  private PathRule widened(String expression) {
    String literal = literalStart(expression);
    if (literal.length() > 1 && expressions.take(namespace, 2L * MAX_LITERAL_LENGTH)) {
      // The original text gives the rule its original precedence.
      Expression all = Expression.of("(?s)" + Expression.quoted(literal) + ".*");
      return new PathRule(PathRule.Kind.PATTERN, expression, Optional.of(all));
    }
    return PathRule.prefix(literal.substring(0, literal.lastIndexOf('/') + 1));
  }

  private static String literalStart(String expression) {
    String text = expression.startsWith("^") ? expression.substring(1) : expression;
    int end = 0;
    while (end < Math.min(text.length(), MAX_LITERAL_LENGTH)
        && "\\.+*?()|[]{}^$".indexOf(text.charAt(end)) < 0) {
      end++;
    }
    boolean isLastOptional = end < text.length() && "*?{".indexOf(text.charAt(end)) >= 0;
    return text.indexOf('|') >= 0 || !text.startsWith("/")
        ? ""
        : text.substring(0, isLastOptional ? end - 1 : end);
  }

  private List<Condition.Field> fields(List<Fields> matches) {
    return matches.stream().flatMap(one -> attempt(() -> field(one)).stream()).toList();
  }

  private Condition.Field field(Fields match) {
    String name = match.requiredText("name");
    String value = match.requiredText("value");
    return switch (match.text("type", EXACT)) {
      case EXACT -> new Condition.Field(name, value);
      case REGULAR -> new Condition.Field(name, value, Optional.of(compile(value)));
      default -> throw match.unsupported("type");
    };
  }

  private Expression compile(String text) {
    if (!expressions.has(namespace, Expression.MAX_SIZE)) {
      throw new IllegalArgumentException(
          "the regular expressions of the namespace exceed "
              + MAX_EXPRESSION_SIZE_PER_NAMESPACE
              + " instructions: use fewer or simpler ones");
    }
    Expression expression = Expression.of(text);
    // A Unicode class is one instruction with a large table.
    boolean hasTables = text.contains("\\p") || text.contains("\\P");
    int size = hasTables ? Expression.MAX_SIZE : expression.pattern().programSize();
    expressions.take(namespace, Math.clamp(size, MIN_EXPRESSION_SIZE, Expression.MAX_SIZE));
    return expression;
  }
}
