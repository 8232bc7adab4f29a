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
public record Condition(
    Ports ports,
    PathRule path,
    Optional<String> method,
    List<Field> headers,
    List<Field> parameters) {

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

  /**
   * A name and its required value.
   *
   * @param expression if present, the value must match it instead
   */
  public record Field(String name, String value, Optional<Expression> expression) {
    public Field(String name, String value) {
      this(name, value, Optional.empty());
    }

    boolean matches(Optional<String> actual) {
      return actual.isPresent()
          && (expression.isPresent()
              ? expression.get().matches(actual.get())
              : value.equals(actual.get()));
    }
  }

  public Condition {
    headers = List.copyOf(headers);
    parameters = List.copyOf(parameters);
  }

  /** Returns a match on the path only. */
  public static Condition of(PathRule path) {
    return new Condition(Ports.BOTH, path, Optional.empty(), List.of(), List.of());
  }

  /** Returns a copy that is limited to these ports. */
  public Condition at(Ports other) {
    return new Condition(other, path, method, headers, parameters);
  }

  /** Returns an upper bound on the regular expression cost of matching a request. */
  long work(RequestHead request) {
    long work = path.expression().map(pattern -> pattern.work(request.readings().raw())).orElse(0L);
    for (Field header : headers) {
      work +=
          header
              .expression()
              .flatMap(pattern -> request.fields().apply(header.name()).map(pattern::work))
              .orElse(0L);
    }
    for (Field parameter : parameters) {
      work += parameter.expression().map(pattern -> pattern.work(request.query())).orElse(0L);
    }
    return work;
  }

  boolean matchesExceptPath(RequestHead request) {
    return ports.matches(request.secure())
        && (method.isEmpty() || method.get().equals(request.method()))
        && allMatch(headers, request.fields())
        && allMatch(parameters, request::parameter);
  }

  private static boolean allMatch(List<Field> fields, Function<String, Optional<String>> actual) {
    for (Field field : fields) {
      if (!field.matches(actual.apply(field.name()))) {
        return false;
      }
    }
    return true;
  }
}
