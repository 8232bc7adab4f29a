package kontiki.node.gateway.objects;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RoutePolicy;

/**
 * The hosts on which an Ingress has a restriction that covers other Ingresses too, and that the
 * gateway cannot apply. Rules without a host have no owner, so there it blocks only the rules of
 * its own namespace. Used for one translation; not thread-safe.
 */
final class BlockedHosts {
  private record Scope(HostPattern host, String namespace) {
    static Scope of(HostPattern host, String namespace) {
      return new Scope(host, host.equals(HostPattern.EVERY) ? namespace : "");
    }
  }

  private final Map<Scope, String> causes = new HashMap<>();

  /** The namespace must be allowed to use the host. */
  void add(HostPattern host, String namespace, String ingress) {
    causes.putIfAbsent(Scope.of(host, namespace), ingress);
  }

  /** Returns the oldest Ingress that blocks a namespace's rules for a host. */
  Optional<String> cause(HostPattern host, String namespace) {
    return Optional.ofNullable(causes.get(Scope.of(host, namespace)));
  }

  /** Returns the route, or one that rejects its requests if its host is blocked. */
  RouteEntry applyTo(RouteEntry route) {
    return cause(route.host(), route.namespace()).isEmpty()
        ? route
        : new RouteEntry(
            route.origin(),
            route.namespace(),
            route.host(),
            route.condition(),
            IngressRouteBuilder.BLOCKED,
            RoutePolicy.NONE);
  }
}
