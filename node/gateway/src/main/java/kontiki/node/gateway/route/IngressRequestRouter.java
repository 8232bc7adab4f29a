package kontiki.node.gateway.route;

/** Routes requests. Thread-safe and non-blocking. */
public interface IngressRequestRouter {

  /**
   * Routes one request.
   *
   * @param target path and query as the client sent them
   * @param random a uniformly distributed number that chooses between weighted backends
   */
  RoutingDecision decide(RoutingRequestAttributes request, String target, int random);

  /** Returns the router for a connection with this handshake. */
  default IngressRequestRouter forHandshake(TlsHandshakeInfo handshake) {
    return this;
  }
}
