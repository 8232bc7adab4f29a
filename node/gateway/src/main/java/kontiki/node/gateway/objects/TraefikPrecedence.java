package kontiki.node.gateway.objects;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.objects.IngressTranslator.Entry;
import kontiki.node.gateway.route.RouteMatch.Ports;

/**
 * Traefik gives a request to the router with the longest rule, which need not be the most specific.
 * So a blocked Ingress of a namespace may have restricted requests that the gateway would give to
 * another one. Used for one translation; not thread-safe.
 */
final class TraefikPrecedence {
  /** Every other path of the namespace is compared with each of these. */
  static final int MAX_BLOCKED_PATHS = 200;

  private record Router(Entry entry, Ports ports) {}

  private final Map<Router, String> blocked = new LinkedHashMap<>();

  /** Records the paths of a blocked Ingress. Returns false if there are too many. */
  boolean addBlocked(String ingress, List<Entry> entries, Ports ports) {
    if (blocked.size() + entries.size() > MAX_BLOCKED_PATHS) {
      return false;
    }
    entries.forEach(entry -> blocked.putIfAbsent(new Router(entry, ports), ingress));
    return true;
  }

  /** Returns a blocked Ingress that would get some of the requests for these paths. */
  Optional<String> outranking(List<Entry> entries, Ports ports) {
    return blocked.entrySet().stream()
        .filter(one ->
            ports == Ports.BOTH || one.getKey().ports == Ports.BOTH || one.getKey().ports == ports)
        .filter(one -> entries.stream().anyMatch(entry -> outranks(one.getKey().entry, entry)))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private static boolean outranks(Entry one, Entry other) {
    if (one.path().isEmpty() || other.path().isEmpty()) {
      return false;
    }
    if (one.host().equals(other.host())) {
      return covers(one, other) && ruleLength(one) >= ruleLength(other);
    }
    // A wildcard becomes a regular expression, which is longer than most whole rules.
    return one.host().isWildcard()
        && !other.host().isWildcard()
        && one.host().matches(other.host().name())
        && (covers(one, other) || covers(other, one));
  }

  private static boolean covers(Entry wider, Entry other) {
    return wider.isExact()
        ? other.path().equals(wider.path())
        : other.path().startsWith(wider.path());
  }

  private static int ruleLength(Entry entry) {
    return (entry.isExact() ? "Path" : "PathPrefix").length() + entry.path().length();
  }
}
