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
public final class RouteTable implements Router {

  public static final RouteTable EMPTY = of(List.of());

  private static final int MAX_HOST_LENGTH = 253;

  private static final Comparator<Route> ORDER =
      Comparator.comparing((Route route) -> route.condition().path().kind().rank)
          .thenComparing(route -> -route.condition().path().text().length())
          .thenComparing(route -> route.condition().method().isEmpty())
          .thenComparing(route -> -route.condition().headers().size())
          .thenComparing(route -> -route.condition().parameters().size());

  private final Map<String, List<Route>> named = new HashMap<>();
  private final Map<String, List<Route>> below = new HashMap<>();
  private final List<Route> everywhere = new ArrayList<>();

  private final HostOwners owners;

  private RouteTable(Collection<Route> routes, HostOwners owners) {
    this.owners = owners;
    for (Route route : routes) {
      String name = route.host().name();
      switch (route.host().kind()) {
        case EXACT -> named.computeIfAbsent(name, absent -> new ArrayList<>()).add(route);
        case ONE_LABEL, LABELS ->
            below.computeIfAbsent(name, absent -> new ArrayList<>()).add(route);
        case EVERY -> everywhere.add(route);
      }
    }
    named.values().forEach(some -> some.sort(ORDER));
    below.values().forEach(some -> some.sort(ORDER));
    everywhere.sort(ORDER);
  }

  /**
   * Builds a table.
   *
   * @param routes in tie-breaking order
   */
  public static RouteTable of(Collection<Route> routes) {
    return of(routes, HostOwners.NONE);
  }

  /** Builds a table in which no route gets requests for a host that its namespace may not use. */
  public static RouteTable of(Collection<Route> routes, HostOwners owners) {
    return new RouteTable(routes, owners);
  }

  @Override
  public Decision decide(RequestHead request, String target, int lot) {
    return decide(request, target, lot, route -> true);
  }

  /** Decides as if the table had only the eligible routes. */
  public Decision decide(RequestHead request, String target, int lot, Predicate<Route> eligible) {
    if (request.host().length() > MAX_HOST_LENGTH) {
      return new Decision.Refuse(400, "the host name is too long");
    }
    if (request.climbs()) {
      return new Decision.Refuse(400, "the path has the segment . or ..");
    }
    Optional<Route> found = find(request, eligible);
    if (found.isEmpty()) {
      return new Decision.Refuse(
          404,
          knows(request.host())
              ? "no route for this path on host '" + request.host() + "'"
              : "no route for host '" + request.host() + "'");
    }
    return Decisions.of(found.get(), request, target, lot);
  }

  /** Returns the route for a request. */
  public Optional<Route> find(RequestHead request) {
    return find(request, route -> true);
  }

  private Optional<Route> find(RequestHead request, Predicate<Route> eligible) {
    Predicate<String> namespaces = owners.allowed(request.host());
    Predicate<Route> allowed = route -> namespaces.test(route.namespace()) && eligible.test(route);
    RouteSearch search = new RouteSearch(request, allowed);
    Optional<Route> found = search.first(named.getOrDefault(request.host(), List.of()));
    String rest = request.host();
    for (int dot = rest.indexOf('.'); found.isEmpty() && dot >= 0; dot = rest.indexOf('.')) {
      rest = rest.substring(dot + 1);
      found = search.first(below.getOrDefault(rest, List.of()));
    }
    return found.isPresent() ? found : search.first(everywhere);
  }

  private boolean knows(String host) {
    if (!everywhere.isEmpty() || named.containsKey(host)) {
      return true;
    }
    for (int dot = host.indexOf('.'); dot >= 0; dot = host.indexOf('.', dot + 1)) {
      List<Route> some = below.getOrDefault(host.substring(dot + 1), List.of());
      if (some.stream().anyMatch(route -> route.host().matches(host))) {
        return true;
      }
    }
    return false;
  }
}
