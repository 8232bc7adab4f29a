package kontiki.node.gateway.route;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An immutable table of all routes. Among the routes that match a request, the most specific host
 * wins; then an exact path over a prefix, and a longer prefix over a shorter one; then a method
 * match, more header matches, more query parameter matches; then the route that was given first.
 * This is the precedence of the Gateway API, and it agrees with the path rules of Ingress.
 */
public final class RouteTable implements IngressRequestRouter {

  public static final RouteTable EMPTY = of(List.of());

  private static final int MAX_HOST_LENGTH = 253;

  private static final Comparator<RouteEntry> ORDER =
      Comparator.comparing((RouteEntry route) -> route.condition().path().kind().rank)
          .thenComparing(route -> -route.condition().path().text().length())
          .thenComparing(route -> patternText(route.condition().path()), Comparator.reverseOrder())
          .thenComparing(route -> route.condition().method().isEmpty())
          .thenComparing(route -> -route.condition().headers().size())
          .thenComparing(route -> -route.condition().parameters().size());

  private final Map<String, List<RouteEntry>> byExactHost = new HashMap<>();
  private final Map<String, List<RouteEntry>> byWildcardSuffix = new HashMap<>();
  private final List<RouteEntry> catchAll = new ArrayList<>();

  private final HostnameNamespaceOwners owners;

  private RouteTable(Collection<RouteEntry> routes, HostnameNamespaceOwners owners) {
    this.owners = owners;
    for (RouteEntry route : routes) {
      String name = route.host().name();
      switch (route.host().kind()) {
        case EXACT -> byExactHost.computeIfAbsent(name, absent -> new ArrayList<>()).add(route);
        case ONE_LABEL, LABELS ->
            byWildcardSuffix.computeIfAbsent(name, absent -> new ArrayList<>()).add(route);
        case EVERY -> catchAll.add(route);
      }
    }
    byExactHost.values().forEach(candidates -> candidates.sort(ORDER));
    byWildcardSuffix.values().forEach(candidates -> candidates.sort(ORDER));
    catchAll.sort(ORDER);
  }

  /** ingress-nginx tries patterns of the same length in reverse alphabetical order. */
  private static String patternText(PathMatcher path) {
    return path.isStartPattern() ? path.text() : "";
  }

  /** Builds a table from routes in tie-breaking order. */
  public static RouteTable of(Collection<RouteEntry> routes) {
    return of(routes, HostnameNamespaceOwners.NONE);
  }

  /** Builds a table in which no route gets requests for a host that its namespace may not use. */
  public static RouteTable of(Collection<RouteEntry> routes, HostnameNamespaceOwners owners) {
    return new RouteTable(routes, owners);
  }

  @Override
  public RoutingDecision decide(RoutingRequestAttributes request, String target, int random) {
    return decide(request, target, random, route -> true);
  }

  /** Decides as if the table had only the eligible routes. */
  public RoutingDecision decide(
      RoutingRequestAttributes request, String target, int random, Predicate<RouteEntry> eligible) {
    if (request.host().length() > MAX_HOST_LENGTH) {
      return new RoutingDecision.Reject(400, "the host name is too long");
    }
    if (request.hasDotSegment()) {
      return new RoutingDecision.Reject(400, "the path has the segment . or ..");
    }
    if (request.requestPath().hasInvalidEscape()) {
      return new RoutingDecision.Reject(400, "the path has an invalid percent-encoding or a NUL");
    }
    RouteSearch search = search(request, eligible);
    Optional<RouteEntry> found = find(request, search);
    // A backend's response to TRACE would show the headers that the gateway has added.
    if (request.method().equals("TRACE")
        && found.flatMap(route -> route.condition().method()).isEmpty()) {
      return new RoutingDecision.Reject(405, "only a route that names the method TRACE serves it");
    }
    if (found.isEmpty()) {
      return new RoutingDecision.Reject(
          404,
          hasRoutesFor(request.host())
              ? "no route for this path on host '" + request.host() + "'"
              : "no route for host '" + request.host() + "'");
    }
    return RouteActionExecutor.evaluate(found.get(), search.overridden(), request, target, random);
  }

  /** Returns the route for a request. */
  public Optional<RouteEntry> find(RoutingRequestAttributes request) {
    return find(request, route -> true);
  }

  /** Returns the route for a request, among the eligible ones. */
  public Optional<RouteEntry> find(
      RoutingRequestAttributes request, Predicate<RouteEntry> eligible) {
    return find(request, search(request, eligible));
  }

  private RouteSearch search(RoutingRequestAttributes request, Predicate<RouteEntry> eligible) {
    Predicate<String> namespaces = owners.allowed(request.host());
    return new RouteSearch(
        request, route -> namespaces.test(route.namespace()) && eligible.test(route));
  }

  private Optional<RouteEntry> find(RoutingRequestAttributes request, RouteSearch search) {
    Optional<RouteEntry> found = search.first(byExactHost.getOrDefault(request.host(), List.of()));
    String rest = request.host();
    for (int dot = rest.indexOf('.'); found.isEmpty() && dot >= 0; dot = rest.indexOf('.')) {
      rest = rest.substring(dot + 1);
      found = search.first(byWildcardSuffix.getOrDefault(rest, List.of()));
    }
    return found.isPresent() ? found : search.first(catchAll);
  }

  /** Returns whether a route of this table can take requests from a pattern that ranks higher. */
  public boolean overridesPattern(RouteEntry route) {
    List<RouteEntry> routes =
        switch (route.host().kind()) {
          case EXACT -> byExactHost.getOrDefault(route.host().name(), List.of());
          case ONE_LABEL, LABELS -> byWildcardSuffix.getOrDefault(route.host().name(), List.of());
          case EVERY -> catchAll;
        };
    return routes.stream()
        .takeWhile(earlier -> !earlier.equals(route))
        .anyMatch(earlier ->
            earlier.condition().path().isStartPattern() && RouteSearch.overrides(route, earlier));
  }

  private boolean hasRoutesFor(String host) {
    if (!catchAll.isEmpty() || byExactHost.containsKey(host)) {
      return true;
    }
    for (int dot = host.indexOf('.'); dot >= 0; dot = host.indexOf('.', dot + 1)) {
      List<RouteEntry> candidates =
          byWildcardSuffix.getOrDefault(host.substring(dot + 1), List.of());
      if (candidates.stream().anyMatch(route -> route.host().matches(host))) {
        return true;
      }
    }
    return false;
  }
}
