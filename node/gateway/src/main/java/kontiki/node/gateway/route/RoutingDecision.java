package kontiki.node.gateway.route;

import java.util.List;
import java.util.Optional;

/** The result of routing one request. */
public sealed interface RoutingDecision {

  /** Returns a copy with more changes. In a gateway-generated response, only headers change. */
  default RoutingDecision with(HttpModifiers more) {
    return switch (this) {
      case Forward to ->
          new Forward(to.backend, to.changes.then(more), to.timeouts, to.affinity, to.maxBodyBytes);
      case Authenticate first ->
          new Authenticate(
              first.namespace, first.access, join(first.headers, more), first.next.with(more));
      case Limit first -> new Limit(first.limit, join(first.headers, more), first.next.with(more));
      case Redirect to -> new Redirect(to.status, to.location, join(to.headers, more));
      case Preflight preflight -> new Preflight(join(preflight.headers, more));
      case Reject reject -> new Reject(reject.status, reject.message, join(reject.headers, more));
    };
  }

  /** Returns the decision for a client that is within its rate limits. */
  default RoutingDecision withinLimit() {
    return this instanceof Limit first ? first.next.withinLimit() : this;
  }

  private static List<HttpModifiers.HeaderChange> join(
      List<HttpModifiers.HeaderChange> headers, HttpModifiers more) {
    return HttpModifiers.ofResponse(headers).then(more).response();
  }

  /**
   * Forwards the request to a backend.
   *
   * @param maxBodyBytes zero for no limit
   */
  record Forward(
      RouteBackend backend,
      HttpModifiers changes,
      RouteTimeouts timeouts,
      Optional<CookieAffinity> affinity,
      long maxBodyBytes)
      implements RoutingDecision {}

  /**
   * The request must be authenticated before the next decision applies.
   *
   * @param headers for the response if authentication fails
   */
  record Authenticate(
      String namespace,
      RouteAccessRestrictions access,
      List<HttpModifiers.HeaderChange> headers,
      RoutingDecision next)
      implements RoutingDecision {}

  /**
   * The client must be within its limits before the next decision applies.
   *
   * @param headers for the response if it is not
   */
  record Limit(RateLimit limit, List<HttpModifiers.HeaderChange> headers, RoutingDecision next)
      implements RoutingDecision {}

  /** Redirects the client. */
  record Redirect(int status, String location, List<HttpModifiers.HeaderChange> headers)
      implements RoutingDecision {}

  /** The gateway responds to a CORS preflight request with these headers. */
  record Preflight(List<HttpModifiers.HeaderChange> headers) implements RoutingDecision {}

  /**
   * Rejects the request.
   *
   * @param message one line for the client, without cluster internals
   */
  record Reject(int status, String message, List<HttpModifiers.HeaderChange> headers)
      implements RoutingDecision {
    public Reject(int status, String message) {
      this(status, message, List.of());
    }
  }
}
