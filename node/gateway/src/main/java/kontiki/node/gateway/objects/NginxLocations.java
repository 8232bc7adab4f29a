package kontiki.node.gateway.objects;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import kontiki.node.gateway.objects.IngressTranslator.Entry;
import kontiki.node.gateway.route.HostPattern;

/**
 * The locations that ingress-nginx would create for the Ingresses of one namespace. They decide
 * whose annotations affect a whole host. Used for one translation; not thread-safe.
 */
final class NginxLocations {
  private record Path(HostPattern host, String text) {}

  private final Map<Path, Boolean> isFirstExact = new HashMap<>();
  private final Set<Path> exact = new HashSet<>();

  /** The hosts whose path {@code /} is redirected by {@code app-root}. */
  final Set<HostPattern> appRoots = new HashSet<>();

  /** Adds a path, oldest first. Returns false if an earlier one has its location. */
  boolean add(Entry entry) {
    if (entry.path().isEmpty()) {
      return entry.host().equals(HostPattern.EVERY);
    }
    Path path = new Path(entry.host(), entry.path());
    if (entry.isExact()) {
      exact.add(path);
      // Each host starts with a prefix location for /, which the first such rule takes over.
      if (entry.path().equals("/")) {
        return true;
      }
    }
    Boolean isEarlierExact = isFirstExact.putIfAbsent(path, entry.isExact());
    return isEarlierExact == null || isEarlierExact != entry.isExact();
  }

  /** Returns whether this is a prefix that leaves its own path to an Exact rule. */
  boolean hasExactTwin(Entry entry) {
    return !entry.isExact() && exact.contains(new Path(entry.host(), entry.path()));
  }
}
