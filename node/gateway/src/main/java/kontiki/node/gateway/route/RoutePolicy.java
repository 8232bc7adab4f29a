package kontiki.node.gateway.route;

import java.util.Optional;

/** The checks and limits applied before a route's action. A zero maxBodyBytes means no limit. */
public record RoutePolicy(
    Optional<CorsPolicy> cors,
    RouteAccessRestrictions access,
    boolean redirectsToHttps,
    long maxBodyBytes) {
  public static final RoutePolicy NONE = of(Optional.empty());

  /** Returns a policy with only CORS settings. */
  public static RoutePolicy of(Optional<CorsPolicy> cors) {
    return new RoutePolicy(cors, RouteAccessRestrictions.OPEN, false, 0);
  }
}
