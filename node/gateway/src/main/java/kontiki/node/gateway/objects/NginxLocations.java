package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.IngressHostReader.orEmpty;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.orchestrator.client.Store;

/**
 * The locations that ingress-nginx would create for its Ingresses. They decide whose annotations
 * affect a whole host, in every namespace that may use it. Used for one translation; not
 * thread-safe.
 */
final class NginxLocations {
  private record Path(HostPattern host, String text) {}

  private final Map<Path, Boolean> isFirstExact = new HashMap<>();
  private final Set<Path> exact = new HashSet<>();

  /** Whether a Service belongs to a canary, in which case it gets no location. */
  private final Map<String, Boolean> isCanaryService = new HashMap<>();

  /** The namespaces that have a rule for a host in an Ingress with {@code tls}. */
  private final Map<HostPattern, Set<String>> certificates = new HashMap<>();

  private boolean hasCatchAll;

  /** The hosts on which all paths are regular expressions. */
  final Set<HostPattern> regexHosts = new HashSet<>();

  /** The hosts whose path {@code /} is redirected by {@code app-root}. */
  final Set<HostPattern> appRoots = new HashSet<>();

  /** Returns a name for the Service port of a path. ingress-nginx has one upstream for each. */
  static String service(String namespace, IngressPath entry) {
    return entry
        .port()
        .map(port -> Store.key(namespace, entry.backend().getService().getName()) + ":" + port)
        .orElse(namespace);
  }

  /** Call this for all Ingresses, oldest first, before any path is added. */
  void addIngress(Ingress ingress, List<IngressPath> entries, boolean isCanary) {
    String namespace = ingress.getMetadata().getNamespace();
    hasCatchAll |= !isCanary && IngressPath.isCatchAll(ingress);
    for (IngressPath entry : entries) {
      // The first path to name a Service decides, but a default backend always does.
      isCanaryService.merge(
          service(namespace, entry),
          isCanary,
          (first, own) -> entry.isDefaultBackend() ? own : first);
      if (!isCanary && !orEmpty(ingress.getSpec().getTls()).isEmpty()) {
        certificates.computeIfAbsent(entry.host(), _ -> new HashSet<>()).add(namespace);
      }
    }
  }

  boolean isOfCanary(String namespace, IngressPath entry) {
    return isCanaryService.getOrDefault(service(namespace, entry), false);
  }

  /** The default backend of an Ingress without rules comes before the prefix / without a host. */
  boolean isTakenByCatchAll(IngressPath entry) {
    return hasCatchAll
        && entry.host().equals(HostPattern.EVERY)
        && entry.path().equals("/")
        && !entry.isExact();
  }

  /**
   * Any {@code tls} entry gives all hosts of its Ingress a certificate, at least the default one.
   */
  boolean hasCertificate(HostPattern host, HostnameNamespaceOwners owners) {
    return host.covering().stream()
        .filter(wider -> !wider.equals(HostPattern.EVERY))
        .flatMap(wider -> certificates.getOrDefault(wider, Set.of()).stream())
        .anyMatch(namespace -> owners.allows(host, namespace));
  }

  /** Adds a path, oldest first. Returns whether it gets a location of its own. */
  boolean add(String namespace, IngressPath entry) {
    if (entry.isDefaultBackend() || isOfCanary(namespace, entry) || isTakenByCatchAll(entry)) {
      return false;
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
  boolean hasExactTwin(IngressPath entry) {
    return !entry.isExact() && exact.contains(new Path(entry.host(), entry.path()));
  }
}
