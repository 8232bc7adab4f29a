package kontiki.node.gateway.objects;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.RouteMatch.Ports;
import kontiki.orchestrator.client.Store;

/**
 * Traefik gives a request to the router with the highest priority, by default the length of its
 * rule, which need not be the most specific. So a blocked Ingress may have restricted requests that
 * the gateway would give to another one. Used for one translation; not thread-safe.
 */
final class TraefikPrecedence {
  /** For each namespace. Every other path is compared with each of these. */
  static final int MAX_BLOCKED_PATHS = 200;

  private static final String PRIORITY = "traefik.ingress.kubernetes.io/router.priority";

  /** Some versions turn a wildcard into a regular expression, which adds at most this much. */
  private static final int WILDCARD_LENGTH = 64;

  /**
   * @param priority zero for the length of the rule
   */
  record Router(IngressPath entry, Ports ports, long priority) {
    long rank() {
      if (priority != 0) {
        return priority;
      }
      String host = entry.host().equals(HostPattern.EVERY) ? "" : "Host(``) && " + entry.host();
      return (host + (entry.isExact() ? "Path(``)" : "PathPrefix(``)")).length()
          + (long) entry.path().length();
    }
  }

  /** The blocked routers of each namespace, with their Ingresses. */
  private final Map<String, Map<Router, String>> blocked = new LinkedHashMap<>();

  /** A default backend has the lowest priority, so it is left out. */
  static List<Router> routers(
      List<IngressPath> entries, Ports ports, Map<String, String> annotations) {
    String text = annotations.getOrDefault(PRIORITY, "").strip();
    long priority = text.matches("[+-]?[0-9]{1,18}") ? Long.parseLong(text) : 0;
    return entries.stream()
        .filter(entry -> !entry.isDefaultBackend())
        .map(entry -> new Router(entry, ports, priority))
        .toList();
  }

  /** Records the routers of a blocked Ingress. Returns false if its namespace has too many. */
  boolean addBlocked(String ingress, List<Router> routers) {
    Map<Router, String> own =
        blocked.computeIfAbsent(Store.namespaceOf(ingress), _ -> new LinkedHashMap<>());
    if (own.size() + routers.size() > MAX_BLOCKED_PATHS) {
      return false;
    }
    routers.forEach(router -> own.putIfAbsent(router, ingress));
    return true;
  }

  /** Returns a blocked Ingress that may use the host of a router, and would get its requests. */
  Optional<String> outranking(List<Router> routers, HostnameNamespaceOwners owners) {
    return routers.stream()
        .flatMap(router ->
            blocked.entrySet().stream()
                .filter(namespace -> owners.allows(router.entry.host(), namespace.getKey()))
                .flatMap(namespace -> namespace.getValue().entrySet().stream())
                .filter(one -> outranks(one.getKey(), router)))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private static boolean outranks(Router one, Router other) {
    if (one.ports != Ports.BOTH && other.ports != Ports.BOTH && one.ports != other.ports) {
      return false;
    }
    HostPattern host = one.entry.host();
    HostPattern otherHost = other.entry.host();
    boolean isSameHost = host.equals(otherHost);
    boolean isWiderHost =
        !isSameHost
            && (host.equals(HostPattern.EVERY)
                || (host.isWildcard()
                    && !otherHost.isWildcard()
                    && host.matches(otherHost.name())));
    // The gateway itself prefers a blocked route that is more specific.
    boolean overlaps =
        ((isSameHost || isWiderHost) && covers(one.entry, other.entry))
            || (isWiderHost && covers(other.entry, one.entry));
    boolean isLonger =
        host.isWildcard() && one.priority == 0 && (isWiderHost || other.priority != 0);
    return overlaps && one.rank() + (isLonger ? WILDCARD_LENGTH : 0) >= other.rank();
  }

  private static boolean covers(IngressPath wider, IngressPath other) {
    return wider.isExact()
        ? other.path().equals(wider.path())
        : other.path().startsWith(wider.path());
  }
}
