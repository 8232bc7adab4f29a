package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ParentReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.route.HostPattern;

/**
 * The listeners of one parent that a route attaches to.
 *
 * @param hosts for each listener, the hosts that both it and the route match
 * @param findings why the route attaches to no listener, if so
 */
record RouteAttachment(
    Map<GatewayListener, List<HostPattern>> hosts, List<GatewayApiCondition> findings) {

  static RouteAttachment of(
      HasMetadata route, List<String> hostnames, ParentReference parent, ParsedGateway gateway) {
    List<GatewayListener> named =
        gateway.listeners().stream()
            .filter(one ->
                parent.getSectionName() == null || parent.getSectionName().equals(one.name()))
            .filter(one -> parent.getPort() == null || parent.getPort() == one.port())
            .toList();
    if (named.isEmpty()) {
      return rejected("NoMatchingParent", "the Gateway has no such listener");
    }
    List<GatewayListener> allowing =
        named.stream().filter(one -> one.allowedRoutes().allows(route)).toList();
    if (allowing.isEmpty()) {
      return rejected(
          "NotAllowedByListeners", "no listener allows this kind of route from this namespace");
    }
    List<HostPattern> routeHosts =
        hostnames.isEmpty()
            ? List.of(HostPattern.EVERY)
            : hostnames.stream()
                .map(name -> HostPattern.of(name, HostPattern.Kind.LABELS))
                .toList();
    Map<GatewayListener, List<HostPattern>> hosts = new LinkedHashMap<>();
    for (GatewayListener listener : allowing) {
      List<HostPattern> common =
          routeHosts.stream()
              .flatMap(host -> narrower(listener.host(), host).stream())
              .distinct()
              .toList();
      if (!common.isEmpty()) {
        hosts.put(listener, common);
      }
    }
    return hosts.isEmpty()
        ? rejected("NoMatchingListenerHostname", "no listener matches a hostname of the route")
        : new RouteAttachment(hosts, List.of());
  }

  private static RouteAttachment rejected(String reason, String message) {
    return new RouteAttachment(Map.of(), List.of(GatewayApiCondition.rejected(reason, message)));
  }

  private static Optional<HostPattern> narrower(HostPattern a, HostPattern b) {
    if (includes(b, a)) {
      return Optional.of(a);
    }
    return includes(a, b) ? Optional.of(b) : Optional.empty();
  }

  /** Returns whether {@code wide} matches every host that {@code narrow} matches. */
  static boolean includes(HostPattern wide, HostPattern narrow) {
    return wide.equals(narrow)
        || (wide.kind() != HostPattern.Kind.EXACT && wide.matches(narrow.name()));
  }
}
