package kontiki.node.gateway.gatewayapi;

import static kontiki.node.gateway.objects.CreationOrder.created;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.AllowedNamespacesAnnotation;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;

/**
 * Decides which namespace owns each host. A listener with a hostname claims it for its Gateway's
 * namespace. On a listener without one, each route claims its hostnames for its own namespace.
 */
final class HostClaimResolver {
  /** These sort before and after every timestamp. */
  private static final String OLDEST = "";

  private static final String YOUNGEST = "~";

  private record ListenerHost(GatewayListener listener, HostPattern host) {}

  private final List<HostnameNamespaceOwners.Claim> claims = new ArrayList<>();
  private final Map<ListenerHost, Set<String>> routeNamespaces = new HashMap<>();
  private final IdentityHashMap<Gateway, Set<String>> sharing = new IdentityHashMap<>();
  private final HostClaimHistory history;
  private final HostnameNamespaceOwners owners;

  /** Resolves the claims, reports the result to each listener, and unbinds those that lose. */
  HostClaimResolver(
      List<ParsedGateway> gateways,
      List<ParsedRoute> routes,
      List<HostnameNamespaceOwners.Claim> ingressClaims,
      HostClaimHistory before) {
    List<GatewayListener> listeners =
        gateways.stream().flatMap(gateway -> gateway.boundListeners().stream()).toList();
    listeners.forEach(one -> claim(one, one.host(), one.namespace(), age(one)));
    routes.forEach(
        route -> route.hosts().forEach((listener, hosts) -> claim(route, listener, hosts)));
    claims.addAll(ingressClaims);
    history = before.next(claims);
    owners = history.owners(claims);
    listeners.forEach(this::report);
  }

  private void claim(ParsedRoute route, GatewayListener listener, List<HostPattern> hosts) {
    if (listener.isBound() && !listener.hasHostname()) {
      String since = Collections.max(List.of(created(route.route()), created(listener.gateway())));
      for (HostPattern host : hosts) {
        if (routeNamespaces
            .computeIfAbsent(new ListenerHost(listener, host), absent -> new TreeSet<>())
            .add(route.namespace())) {
          claim(listener, host, route.namespace(), since);
        }
      }
    }
  }

  private void claim(GatewayListener listener, HostPattern host, String namespace, String since) {
    Set<String> sharedWith =
        sharing.computeIfAbsent(
            listener.gateway(),
            gateway ->
                AllowedNamespacesAnnotation.namespaces(gateway.getMetadata().getAnnotations()));
    if (!host.equals(HostPattern.EVERY)) {
      claims.add(new HostnameNamespaceOwners.Claim(host, namespace, sharedWith, since));
    }
  }

  private void report(GatewayListener listener) {
    if (!owners.allows(listener.host(), listener.namespace())) {
      listener.conflict("HostnameConflict", "another namespace owns the host " + listener.host());
    } else if (owners.owns(listener.host(), listener.namespace())) {
      listener.report(
          new GatewayApiCondition(GatewayApiCondition.CONFLICTED, false, "NoConflicts", ""));
    }
  }

  HostClaimHistory history() {
    return history;
  }

  HostnameNamespaceOwners owners() {
    return owners;
  }

  /**
   * Returns the namespace on whose behalf a route serves a host. A listener with a hostname
   * delegates it to the routes that it allows. Routes on one listener without a hostname are
   * merged, as the API requires, so there the owner's route delegates it.
   */
  String effectiveNamespace(ParsedRoute route, GatewayListener listener, HostPattern host) {
    if (listener.hasHostname()) {
      return listener.namespace();
    }
    return Stream.concat(
            Stream.of(route.namespace()),
            routeNamespaces.getOrDefault(new ListenerHost(listener, host), Set.of()).stream())
        .filter(namespace -> owners.allows(host, namespace))
        .findFirst()
        .orElse(route.namespace());
  }

  /**
   * Returns the timestamp of a listener's claim. The status preserves a decision across restarts: a
   * listener that won an exact host ranks as the oldest, and one that lost as the youngest.
   */
  private static String age(GatewayListener listener) {
    Gateway gateway = listener.gateway();
    Optional<Condition> conflicted =
        Stream.ofNullable(gateway.getStatus())
            .flatMap(status -> status.getListeners().stream())
            .filter(status -> listener.name().equals(status.getName()))
            .flatMap(status -> status.getConditions().stream())
            .filter(condition -> GatewayApiCondition.CONFLICTED.equals(condition.getType()))
            .findFirst();
    if (conflicted.isEmpty()) {
      return created(gateway);
    }
    if ("True".equals(conflicted.get().getStatus())) {
      return YOUNGEST;
    }
    boolean isCurrent =
        Objects.equals(
            conflicted.get().getObservedGeneration(), gateway.getMetadata().getGeneration());
    return isCurrent && listener.host().kind() == HostPattern.Kind.EXACT
        ? OLDEST
        : created(gateway);
  }
}
