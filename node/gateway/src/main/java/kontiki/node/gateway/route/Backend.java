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
 * @param status the response status if there are no endpoints
 * @param lack the message for the client if there are no endpoints; otherwise empty
 * @param lookup present if its only endpoint is a DNS name that must be resolved first
 */
public record Backend(
    String name,
    boolean http2,
    Optional<PodTls> tls,
    List<InetSocketAddress> endpoints,
    int status,
    String lack,
    Optional<Lookup> lookup) {

  /**
   * How to resolve an external DNS name.
   *
   * @param namespace the namespace that references the name
   * @param isAllowed whether the gateway may connect to an address; may block
   */
  public record Lookup(String namespace, Predicate<InetSocketAddress> isAllowed) {}

  public Backend {
    endpoints = List.copyOf(endpoints);
  }

  /** Creates a backend whose addresses need no DNS lookup. */
  public Backend(
      String name,
      boolean http2,
      Optional<PodTls> tls,
      List<InetSocketAddress> endpoints,
      int status,
      String lack) {
    this(name, http2, tls, endpoints, status, lack, Optional.empty());
  }

  /** Returns a copy with another protocol. */
  public Backend speaking(boolean withHttp2, Optional<PodTls> withTls) {
    return new Backend(name, withHttp2, withTls, endpoints, status, lack, lookup);
  }

  /** Returns a backend without endpoints, whose requests get 503. */
  public static Backend lacking(String name, String lack) {
    return new Backend(name, false, Optional.empty(), List.of(), 503, lack);
  }

  /** Returns a backend for an invalid reference, whose requests get 500. */
  public static Backend wrong(String name, String lack) {
    return new Backend(name, false, Optional.empty(), List.of(), 500, lack);
  }
}
