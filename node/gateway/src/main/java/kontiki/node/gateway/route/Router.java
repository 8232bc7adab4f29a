package kontiki.node.gateway.route;

/** Routes requests. Thread-safe and non-blocking. */
public interface Router {

  /**
   * Routes one request.
   *
   * @param target path and query as the client sent them
   * @param lot a uniformly distributed number that chooses between weighted backends
   */
  Decision decide(RequestHead request, String target, int lot);

  /** Returns the router for a connection with this handshake. */
  default Router after(Handshake handshake) {
    return this;
  }
}
