package kontiki.node.gateway.gatewayapi;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import kontiki.node.gateway.route.Action;
import kontiki.node.gateway.route.Condition;
import kontiki.node.gateway.route.Handshake;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.Route;
import kontiki.orchestrator.client.Store;

/**
 * An entry of the route table, with the listener that it is attached to.
 *
 * @param excluded hosts within the listener's hostname that belong to more specific listeners
 */
record ListenerRoute(Route route, GatewayListener listener, List<HostPattern> excluded) {

  /** Returns the entries of the serving listeners, in the order of their routes. */
  static Map<GatewayListener, List<ListenerRoute>> of(
      List<ParsedGateway> gateways, List<ParsedRoute> routes, HostClaims claims) {
    Map<String, List<GatewayListener>> byNamespace =
        gateways.stream()
            .flatMap(gateway -> gateway.boundListeners().stream())
            .collect(Collectors.groupingBy(GatewayListener::namespace));
    record Scope(GatewayListener listener, boolean isForeign) {}
    Map<Scope, List<HostPattern>> excluded = new HashMap<>();
    Map<GatewayListener, List<ListenerRoute>> entries = new HashMap<>();
    for (ParsedRoute route : routes) {
      route
          .hosts()
          .forEach((listener, hosts) -> {
            if (listener.isServing()) {
              List<HostPattern> others =
                  excluded.computeIfAbsent(
                      new Scope(listener, !route.namespace().equals(listener.namespace())),
                      scope ->
                          excluded(
                              listener,
                              scope.isForeign,
                              byNamespace.getOrDefault(listener.namespace(), List.of())));
              List<ListenerRoute> all =
                  entries.computeIfAbsent(listener, absent -> new ArrayList<>());
              routes(route, listener, hosts, claims)
                  .forEach(one -> all.add(new ListenerRoute(one, listener, others)));
            }
          });
    }
    return entries;
  }

  /**
   * The listeners on one port of a Gateway are isolated from each other. A route from another
   * namespace is also excluded from the hosts of the other Gateways in the listener's namespace.
   */
  private static List<HostPattern> excluded(
      GatewayListener listener, boolean isForeign, List<GatewayListener> neighbors) {
    return neighbors.stream()
        .filter(
            other -> other.isOfSameGateway(listener) ? other.port() == listener.port() : isForeign)
        .map(GatewayListener::host)
        .filter(host -> !host.equals(listener.host()) && Attachment.includes(listener.host(), host))
        .distinct()
        .toList();
  }

  private static List<Route> routes(
      ParsedRoute route, GatewayListener listener, List<HostPattern> hosts, HostClaims claims) {
    String origin = route.route().getKind() + " " + Store.key(route.route());
    List<String> users = hosts.stream().map(host -> claims.user(route, listener, host)).toList();
    List<Route> routes = new ArrayList<>();
    for (Rules.Entry entry : route.entries()) {
      Condition condition =
          entry
              .condition()
              .at(listener.isSecure() ? Condition.Ports.SECURE : Condition.Ports.PLAIN);
      Action action = withPort(entry.action(), listener.port());
      for (int i = 0; i < hosts.size(); i++) {
        routes.add(
            new Route(origin, users.get(i), hosts.get(i), condition, action, entry.policy()));
      }
    }
    return routes;
  }

  /** A redirect that sets neither scheme nor port keeps the listener's port. */
  private static Action withPort(Action action, int port) {
    return action instanceof Action.Redirect to && to.scheme().isEmpty() && to.port().isEmpty()
        ? new Action.Redirect(
            to.status(), to.scheme(), to.host(), OptionalInt.of(port), to.path(), to.headers())
        : action;
  }

  /**
   * Returns whether a request for this host, on a connection with this handshake, may use the
   * entry.
   */
  boolean admits(String host, Handshake handshake) {
    return listener.admits(handshake) && excluded.stream().noneMatch(other -> other.matches(host));
  }
}
