package kontiki.node.gateway.route;

import java.time.Duration;
import java.util.Optional;

/**
 * The timeouts of a route. Zero disables one. If it expires before the response has begun, the
 * client gets 504; after that, the response is aborted. The gateway's default response timeout
 * applies only to a route that sets none of {@code request}, {@code backendRequest} and {@code
 * read}.
 *
 * @param request for the whole exchange with the backend, including retries
 * @param backendRequest for each attempt, from getting a connection to the end of the response
 * @param connect for a backend to accept a connection
 * @param read between two reads from the backend, once it has the whole request
 * @param send for a backend that has stopped reading the request to continue
 */
public record RouteTimeouts(
    Optional<Duration> request,
    Optional<Duration> backendRequest,
    Optional<Duration> connect,
    Optional<Duration> read,
    Optional<Duration> send) {

  public static final RouteTimeouts DEFAULT = of(Optional.empty(), Optional.empty());

  /** Returns the timeouts of an HTTPRoute rule. */
  public static RouteTimeouts of(Optional<Duration> request, Optional<Duration> backendRequest) {
    return new RouteTimeouts(
        request, backendRequest, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Returns whether the gateway's default response timeout applies. */
  public boolean usesDefault() {
    return request.isEmpty() && backendRequest.isEmpty() && read.isEmpty();
  }
}
