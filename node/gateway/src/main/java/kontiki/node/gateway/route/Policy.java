package kontiki.node.gateway.route;

import java.util.Optional;

/**
 * The checks and limits that a route applies before its action.
 *
 * @param maxBodyBytes zero for no limit
 */
public record Policy(
    Optional<Cors> cors, Access access, boolean redirectsToHttps, long maxBodyBytes) {
  public static final Policy NONE = of(Optional.empty());

  /** Returns a policy with only CORS settings. */
  public static Policy of(Optional<Cors> cors) {
    return new Policy(cors, Access.OPEN, false, 0);
  }
}
