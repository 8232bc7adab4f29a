package kontiki.node.gateway.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the route for one request. A request that a backend could interpret as one for a restricted
 * route is rejected, so that no wider route serves it without the restriction.
 */
final class RouteSearch {
  /** The regular expression budget of one request: instructions times characters. */
  static final long MAX_COST = 6_000_000;

  /** Capturing groups takes two more matches, and the second is slower. */
  private static final int CAPTURE_PASSES = 3;

  private static final RouteAction AMBIGUOUS =
      new RouteAction.Reject(400, "the path is another spelling of a restricted path");
  private static final RouteAction LINE_FEED =
      new RouteAction.Reject(
          400, "the path has a line feed, and this host has regular expressions");
  private static final RouteAction TOO_EXPENSIVE =
      new RouteAction.Reject(
          414, "the request is too long for the regular expressions of this host");

  private final RoutingRequestAttributes request;
  private final Predicate<RouteEntry> eligible;

  /** Restricted routes that match only a lenient variant of the path. */
  private final List<RouteEntry> nearMatches = new ArrayList<>();

  /** Patterns that match, but gave way to a narrower restricted route. */
  private final List<RouteEntry> overridden = new ArrayList<>();

  private List<GatewayRequestPath> lenientVariants = List.of();
  private long cost;

  RouteSearch(RoutingRequestAttributes request, Predicate<RouteEntry> eligible) {
    this.request = request;
    this.eligible = eligible;
  }

  /** Returns the first of these routes that matches, or a route that rejects the request. */
  Optional<RouteEntry> first(List<RouteEntry> routes) {
    RouteEntry found = null;
    for (RouteEntry route : routes) {
      if ((found != null && !overrides(route, found))
          || !eligible.test(route)
          || !route.host().matches(request.host())) {
        continue;
      }
      RouteMatch condition = route.condition();
      // In nginx's expressions, a dot stops at a line feed and $ matches before one.
      if (condition.path().isStartPattern() && request.requestPath().normalized().contains("\n")) {
        return rejection(route, LINE_FEED);
      }
      List<GatewayRequestPath> variants = otherVariants(route);
      cost += condition.cost(request) * (1 + variants.size());
      if (cost > MAX_COST) {
        return rejection(route, TOO_EXPENSIVE);
      }
      if (condition.path().matches(request.requestPath())) {
        if (condition.matchesExceptPath(request)) {
          if (found != null) {
            overridden.add(found);
          }
          found = route;
          if (!condition.path().isStartPattern()) {
            break;
          }
        }
      } else if (variants.stream().anyMatch(condition.path()::matchesLeniently)
          && condition.matchesExceptPath(request)) {
        nearMatches.add(route);
      }
    }
    return found == null ? Optional.empty() : checked(found);
  }

  List<RouteEntry> overridden() {
    return overridden;
  }

  /** A pattern is ranked by its length, but must not outrank a narrower restricted route. */
  static boolean overrides(RouteEntry later, RouteEntry pattern) {
    return later.isRestricted()
        && later.condition().path().literalLength() > pattern.condition().path().literalLength()
        && !hasSameRestriction(later, pattern);
  }

  private Optional<RouteEntry> checked(RouteEntry found) {
    if (found.condition().path().hasGroups()) {
      cost += CAPTURE_PASSES * found.condition().cost(request);
    }
    if (cost > MAX_COST) {
      return rejection(found, TOO_EXPENSIVE);
    }
    return nearMatches.stream().allMatch(other -> hasSameRestriction(other, found))
        ? Optional.of(found)
        : rejection(found, AMBIGUOUS);
  }

  /** Returns the lenient variants that a route must also be matched against. */
  private List<GatewayRequestPath> otherVariants(RouteEntry route) {
    if (!route.isRestricted()) {
      return List.of();
    }
    return route.condition().path().isStartPattern()
        ? lenientVariants().stream()
            .filter(variant -> !variant.normalized().equals(request.requestPath().normalized()))
            .toList()
        : lenientVariants();
  }

  private static boolean hasSameRestriction(RouteEntry restricted, RouteEntry found) {
    return found.action() instanceof RouteAction.Reject
        || (!(restricted.action() instanceof RouteAction.Reject)
            && restricted.policy().access().equals(found.policy().access()));
  }

  private List<GatewayRequestPath> lenientVariants() {
    if (lenientVariants.isEmpty()) {
      lenientVariants = request.requestPath().lenientVariants();
    }
    return lenientVariants;
  }

  private static Optional<RouteEntry> rejection(RouteEntry route, RouteAction action) {
    return Optional.of(new RouteEntry(route.origin(), route.host(), route.condition(), action));
  }
}
