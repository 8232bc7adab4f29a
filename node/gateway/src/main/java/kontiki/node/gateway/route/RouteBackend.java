package kontiki.node.gateway.route;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A Service port and its current endpoints.
 *
 * @param name for the log: {@code default/web:80}
 * @param http2 whether its pods use HTTP/2 rather than HTTP/1.1
 * @param tls the TLS settings for its pods; empty for plaintext
 * @param endpoints its ready pods
 * @param unavailableStatus the response status if there are no endpoints
 * @param unavailableReason the message for the client if there are no endpoints; otherwise empty
 * @param lookup present if its only endpoint is a DNS name that must be resolved first
 */
public record RouteBackend(
    String name,
    boolean http2,
    Optional<BackendTls> tls,
    List<InetSocketAddress> endpoints,
    int unavailableStatus,
    String unavailableReason,
    Optional<Lookup> lookup) {

  /**
   * How to resolve an external DNS name.
   *
   * @param namespace the namespace that references the name
   * @param isAllowed whether the gateway may connect to an address; may block
   */
  public record Lookup(String namespace, Predicate<InetSocketAddress> isAllowed) {}

  public RouteBackend {
    endpoints = List.copyOf(endpoints);
  }

  /** Creates a backend whose addresses need no DNS lookup. */
  public RouteBackend(
      String name,
      boolean http2,
      Optional<BackendTls> tls,
      List<InetSocketAddress> endpoints,
      int unavailableStatus,
      String unavailableReason) {
    this(name, http2, tls, endpoints, unavailableStatus, unavailableReason, Optional.empty());
  }

  /** Returns a copy with another protocol. */
  public RouteBackend withProtocol(boolean withHttp2, Optional<BackendTls> withTls) {
    return new RouteBackend(
        name, withHttp2, withTls, endpoints, unavailableStatus, unavailableReason, lookup);
  }

  /** Returns a backend without endpoints, whose requests get 503. */
  public static RouteBackend unavailable(String name, String unavailableReason) {
    return new RouteBackend(name, false, Optional.empty(), List.of(), 503, unavailableReason);
  }

  /** Returns a backend for an invalid reference, whose requests get 500. */
  public static RouteBackend invalid(String name, String unavailableReason) {
    return new RouteBackend(name, false, Optional.empty(), List.of(), 500, unavailableReason);
  }
}
