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
  static final long MAX_WORK = 6_000_000;

  /** Capturing groups takes two more matches, and the second is slower. */
  private static final int CAPTURE_PASSES = 3;

  private static final Action AMBIGUOUS =
      new Action.Refuse(400, "the path is another spelling of a restricted path");
  private static final Action TOO_EXPENSIVE =
      new Action.Refuse(414, "the request is too long for the regular expressions of this host");

  private final RequestHead request;
  private final Predicate<Route> eligible;

  /** Restricted routes that match only a lenient variant of the path. */
  private final List<Route> passed = new ArrayList<>();

  private List<RequestPath> lenientReadings = List.of();
  private long work;

  RouteSearch(RequestHead request, Predicate<Route> eligible) {
    this.request = request;
    this.eligible = eligible;
  }

  /** Returns the first of these routes that matches, or a route that rejects the request. */
  Optional<Route> first(List<Route> routes) {
    Route found = null;
    for (Route route : routes) {
      if ((found != null && !overrides(route, found))
          || !eligible.test(route)
          || !route.host().matches(request.host())) {
        continue;
      }
      Condition condition = route.condition();
      List<RequestPath> readings = otherReadings(route);
      work += condition.work(request) * (1 + readings.size());
      if (work > MAX_WORK) {
        return refusal(route, TOO_EXPENSIVE);
      }
      if (condition.path().matches(request.readings())) {
        if (condition.matchesExceptPath(request)) {
          found = route;
          if (!condition.path().isStartPattern()) {
            break;
          }
        }
      } else if (readings.stream().anyMatch(condition.path()::matchesLeniently)
          && condition.matchesExceptPath(request)) {
        passed.add(route);
      }
    }
    return found == null ? Optional.empty() : checked(found);
  }

  /** A pattern is ranked by its length, but must not outrank a narrower restricted route. */
  private static boolean overrides(Route later, Route pattern) {
    return later.isRestricted()
        && later.condition().path().literalLength() > pattern.condition().path().literalLength()
        && !restrictsAlike(later, pattern);
  }

  private Optional<Route> checked(Route found) {
    if (found.condition().path().hasGroups()) {
      work += CAPTURE_PASSES * found.condition().work(request);
    }
    if (work > MAX_WORK) {
      return refusal(found, TOO_EXPENSIVE);
    }
    return passed.stream().allMatch(other -> restrictsAlike(other, found))
        ? Optional.of(found)
        : refusal(found, AMBIGUOUS);
  }

  /** Returns the lenient variants that a route must also be matched against. */
  private List<RequestPath> otherReadings(Route route) {
    if (!route.isRestricted()) {
      return List.of();
    }
    return route.condition().path().isStartPattern()
        ? lenientReadings().stream()
            .filter(reading -> !reading.normalized().equals(request.readings().normalized()))
            .toList()
        : lenientReadings();
  }

  private static boolean restrictsAlike(Route restricted, Route found) {
    return found.action() instanceof Action.Refuse
        || (!(restricted.action() instanceof Action.Refuse)
            && restricted.policy().access().equals(found.policy().access()));
  }

  private List<RequestPath> lenientReadings() {
    if (lenientReadings.isEmpty()) {
      lenientReadings = request.readings().lenientReadings();
    }
    return lenientReadings;
  }

  private static Optional<Route> refusal(Route route, Action action) {
    return Optional.of(new Route(route.origin(), route.host(), route.condition(), action));
  }
}
