package kontiki.node.gateway.route;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A route's changes to requests and responses. {@code host} replaces the requested host. */
public record HttpModifiers(
    List<HeaderChange> request,
    List<HeaderChange> response,
    Optional<String> host,
    Optional<PathRewrite> path) {

  public static final HttpModifiers NONE =
      new HttpModifiers(List.of(), List.of(), Optional.empty(), Optional.empty());

  public enum Operation {
    SET,
    ADD,
    /** Adds a header only to a response that reports success or redirects. */
    ADD_ON_SUCCESS,
    REMOVE
  }

  /** A change to one header. The value is empty for a removal. */
  public record HeaderChange(Operation operation, String name, String value) {
    public static HeaderChange set(String name, String value) {
      return new HeaderChange(Operation.SET, name, value);
    }

    public static HeaderChange add(String name, String value) {
      return new HeaderChange(Operation.ADD, name, value);
    }
  }

  public HttpModifiers {
    request = List.copyOf(request);
    response = List.copyOf(response);
  }

  /** Returns changes to response headers only. */
  public static HttpModifiers ofResponse(List<HeaderChange> response) {
    return new HttpModifiers(List.of(), response, Optional.empty(), Optional.empty());
  }

  /** Returns these changes followed by {@code next}, whose host and path take precedence. */
  public HttpModifiers then(HttpModifiers next) {
    return next.equals(NONE)
        ? this
        : new HttpModifiers(
            Stream.concat(request.stream(), next.request.stream()).toList(),
            Stream.concat(response.stream(), next.response.stream()).toList(),
            next.host.or(() -> host),
            next.path.or(() -> path));
  }
}
