package kontiki.node.gateway.route;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The modifications that a route applies to requests and responses.
 *
 * @param host replaces the requested host
 */
public record Changes(
    List<HeaderChange> request,
    List<HeaderChange> response,
    Optional<String> host,
    Optional<PathChange> path) {

  public static final Changes NONE =
      new Changes(List.of(), List.of(), Optional.empty(), Optional.empty());

  public enum Verb {
    SET,
    ADD,
    REMOVE
  }

  /** A change to one header. The value is empty for a removal. */
  public record HeaderChange(Verb verb, String name, String value) {
    public static HeaderChange set(String name, String value) {
      return new HeaderChange(Verb.SET, name, value);
    }

    public static HeaderChange add(String name, String value) {
      return new HeaderChange(Verb.ADD, name, value);
    }
  }

  public Changes {
    request = List.copyOf(request);
    response = List.copyOf(response);
  }

  /** Returns changes to response headers only. */
  public static Changes ofResponse(List<HeaderChange> response) {
    return new Changes(List.of(), response, Optional.empty(), Optional.empty());
  }

  /** Returns these changes followed by {@code next}, whose host and path take precedence. */
  public Changes then(Changes next) {
    return next.equals(NONE)
        ? this
        : new Changes(
            Stream.concat(request.stream(), next.request.stream()).toList(),
            Stream.concat(response.stream(), next.response.stream()).toList(),
            next.host.or(() -> host),
            next.path.or(() -> path));
  }
}
