package kontiki.node.gateway.route;

import java.util.List;
import java.util.Optional;

/**
 * The checks and limits applied before a route's action.
 *
 * @param maxBodyBytes zero for no limit
 * @param responseHeaders apply to the gateway's own responses too
 */
public record RoutePolicy(
    Optional<CorsPolicy> cors,
    RouteAccessRestrictions access,
    boolean redirectsToHttps,
    long maxBodyBytes,
    Optional<RateLimit> rateLimit,
    List<HeaderTemplate> responseHeaders) {
  public static final RoutePolicy NONE = of(Optional.empty());

  /** Returns a policy with only CORS settings. */
  public static RoutePolicy of(Optional<CorsPolicy> cors) {
    return new RoutePolicy(
        cors, RouteAccessRestrictions.OPEN, false, 0, Optional.empty(), List.of());
  }
}
