package kontiki.node.gateway.route;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The criteria other than the host that a request must meet for a route. Methods are compared
 * exactly, and values must match in full, even with a regular expression.
 *
 * @param ports the ports on which the request must arrive
 * @param method empty for any
 * @param headers the header matches
 * @param parameters the query parameter matches
 */
public record RouteMatch(
    Ports ports,
    PathMatcher path,
    Optional<String> method,
    List<ValueMatch> headers,
    List<ValueMatch> parameters) {

  /** The ports on which a route is served. */
  public enum Ports {
    PLAIN,
    SECURE,
    BOTH;

    boolean matches(boolean secure) {
      return switch (this) {
        case PLAIN -> !secure;
        case SECURE -> secure;
        case BOTH -> true;
      };
    }
  }

  /** A name and its required value. If an expression is present, it must match instead. */
  public record ValueMatch(String name, String value, Optional<RouteRegex> expression) {
    public ValueMatch(String name, String value) {
      this(name, value, Optional.empty());
    }

    boolean matches(Optional<String> actual) {
      return actual.isPresent()
          && (expression.isPresent()
              ? expression.get().matches(actual.get())
              : value.equals(actual.get()));
    }
  }

  public RouteMatch {
    headers = List.copyOf(headers);
    parameters = List.copyOf(parameters);
  }

  /** Returns a match on the path only. */
  public static RouteMatch of(PathMatcher path) {
    return new RouteMatch(Ports.BOTH, path, Optional.empty(), List.of(), List.of());
  }

  /** Returns a copy that is limited to these ports. */
  public RouteMatch withPorts(Ports other) {
    return new RouteMatch(other, path, method, headers, parameters);
  }

  /** Returns an upper bound on the regular expression cost of matching a request. */
  long cost(RoutingRequestAttributes request) {
    long cost =
        path.expression().map(pattern -> pattern.cost(request.requestPath().raw())).orElse(0L);
    for (ValueMatch header : headers) {
      cost +=
          header
              .expression()
              .flatMap(pattern -> request.headers().apply(header.name()).map(pattern::cost))
              .orElse(0L);
    }
    for (ValueMatch parameter : parameters) {
      cost += parameter.expression().map(pattern -> pattern.cost(request.query())).orElse(0L);
    }
    return cost;
  }

  boolean matchesExceptPath(RoutingRequestAttributes request) {
    return ports.matches(request.secure())
        && (method.isEmpty() || method.get().equals(request.method()))
        && allMatch(headers, request.headers())
        && allMatch(parameters, request::parameter);
  }

  private static boolean allMatch(
      List<ValueMatch> fields, Function<String, Optional<String>> actual) {
    for (ValueMatch field : fields) {
      if (!field.matches(actual.apply(field.name()))) {
        return false;
      }
    }
    return true;
  }
}
