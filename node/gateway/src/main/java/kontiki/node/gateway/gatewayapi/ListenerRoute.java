package kontiki.node.gateway.gatewayapi;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RouteMatch;
import kontiki.node.gateway.route.TlsHandshakeInfo;
import kontiki.orchestrator.client.Store;

/**
 * An entry of the route table, with the listener that it is attached to.
 *
 * @param excluded hosts within the listener's hostname that belong to more specific listeners
 */
record ListenerRoute(RouteEntry route, GatewayListener listener, List<HostPattern> excluded) {

  /** Returns the entries of the serving listeners, in the order of their routes. */
  static Map<GatewayListener, List<ListenerRoute>> of(
      List<ParsedGateway> gateways, List<ParsedRoute> routes, HostClaimResolver claims) {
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
      GatewayListener listener, boolean isForeign, List<GatewayListener> sameNamespaceListeners) {
    return sameNamespaceListeners.stream()
        .filter(
            other -> other.hasSameGateway(listener) ? other.port() == listener.port() : isForeign)
        .map(GatewayListener::host)
        .filter(host ->
            !host.equals(listener.host()) && RouteAttachment.includes(listener.host(), host))
        .distinct()
        .toList();
  }

  private static List<RouteEntry> routes(
      ParsedRoute route,
      GatewayListener listener,
      List<HostPattern> hosts,
      HostClaimResolver claims) {
    String origin = route.route().getKind() + " " + Store.key(route.route());
    List<String> namespaces =
        hosts.stream().map(host -> claims.effectiveNamespace(route, listener, host)).toList();
    List<RouteEntry> routes = new ArrayList<>();
    for (RouteRuleReader.Entry entry : route.entries()) {
      RouteMatch condition =
          entry
              .condition()
              .withPorts(listener.isSecure() ? RouteMatch.Ports.SECURE : RouteMatch.Ports.PLAIN);
      RouteAction action = withPort(entry.action(), listener.port());
      for (int i = 0; i < hosts.size(); i++) {
        routes.add(
            new RouteEntry(
                origin, namespaces.get(i), hosts.get(i), condition, action, entry.policy()));
      }
    }
    return routes;
  }

  /** A redirect that sets neither scheme nor port keeps the listener's port. */
  private static RouteAction withPort(RouteAction action, int port) {
    return action instanceof RouteAction.Redirect to && to.scheme().isEmpty() && to.port().isEmpty()
        ? new RouteAction.Redirect(
            to.status(), to.scheme(), to.host(), OptionalInt.of(port), to.path(), to.headers())
        : action;
  }

  /** Returns whether a request for this host, after this handshake, may use the entry. */
  boolean admits(String host, TlsHandshakeInfo handshake) {
    return listener.admits(handshake) && excluded.stream().noneMatch(other -> other.matches(host));
  }
}
