package kontiki.integration.gateway;

import static kontiki.integration.gateway.IngressScenario.annotation;
import static kontiki.integration.gateway.IngressScenario.host;
import static kontiki.integration.gateway.IngressScenario.paths;

import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The servers and upstreams that ingress-nginx 1.15 derives from a scenario, by the rules of
 * getBackendServers and updateServerLocations in its source. ImplementationSpecific means Prefix.
 */
final class NginxModel {
  /** The controller's own default backend, which responds with 404. */
  static final String ABSENT = "absent";

  private static final Ingress NO_INGRESS =
      new IngressBuilder().withNewMetadata().withName("none").endMetadata().build();

  /**
   * @param written the path as the Ingress has it
   */
  record Location(String path, String written, boolean isExact, Ingress ingress, String upstream) {
    Optional<String> rewrite() {
      return annotation(ingress, "rewrite-target").filter(target -> !target.equals(path));
    }

    boolean wantsRegex() {
      return rewrite().isPresent() || annotation(ingress, "use-regex").isPresent();
    }

    Location with(String otherPath, boolean exact) {
      return new Location(otherPath, written, exact, ingress, upstream);
    }
  }

  /** A Service. Canaries and affinity belong to it, not to a path. */
  static final class Upstream {
    /** The Ingress that named it first. */
    final Ingress creator;

    Optional<String> alternative = Optional.empty();
    Optional<Ingress> affinity = Optional.empty();

    /** The hosts and paths that set the affinity cookie. */
    Set<String> cookiePaths = new TreeSet<>();

    Upstream(Ingress creator) {
      this.creator = creator;
    }
  }

  final Map<String, Upstream> upstreams = new TreeMap<>();
  private final Map<String, List<Location>> servers = new TreeMap<>();
  private final Set<String> hostsWithRootRule = new HashSet<>();
  private final List<Ingress> mains;

  NginxModel(IngressScenario scenario) {
    List<Ingress> all = scenario.served();
    mains = all.stream().filter(ingress -> !isCanary(ingress)).toList();
    for (Ingress ingress : all) {
      fallback(ingress).ifPresent(name -> upstreams.put(name, new Upstream(ingress)));
      paths(ingress)
          .forEach(path ->
              upstreams.putIfAbsent(name(ingress, path.getBackend()), new Upstream(ingress)));
    }
    servers.put("_", root(NO_INGRESS, ABSENT));
    mains.forEach(this::addServer);
    all.forEach(ingress -> paths(ingress).forEach(path -> addLocation(ingress, path)));
    all.stream().filter(NginxModel::isCanary).forEach(this::addCanary);
  }

  static boolean isCanary(Ingress ingress) {
    return annotation(ingress, "canary").isPresent();
  }

  private static String name(Ingress ingress, IngressBackend backend) {
    return ingress.getMetadata().getNamespace() + "-" + backend.getService().getName();
  }

  private static Optional<String> fallback(Ingress ingress) {
    return Optional.ofNullable(ingress.getSpec().getDefaultBackend())
        .map(backend -> name(ingress, backend));
  }

  private static List<Location> root(Ingress ingress, String upstream) {
    return new ArrayList<>(List.of(new Location("/", "/", false, ingress, upstream)));
  }

  private void addServer(Ingress ingress) {
    if (!paths(ingress).isEmpty()) {
      servers.putIfAbsent(host(ingress), root(ingress, fallback(ingress).orElse(ABSENT)));
    } else if (hostsWithRootRule.add("_")) {
      Ingress reduced = new IngressBuilder(ingress).build();
      reduced
          .getMetadata()
          .getAnnotations()
          .keySet()
          .removeIf(key ->
              key.matches(".*/(\\w+-redirect|.*ssl-redirect|rewrite-target|use-regex|app-root)"));
      servers.put("_", root(reduced, fallback(ingress).orElseThrow()));
    }
  }

  private void addLocation(Ingress ingress, HTTPIngressPath path) {
    String name = name(ingress, path.getBackend());
    Upstream upstream = upstreams.get(name);
    if (isCanary(upstream.creator)) {
      return;
    }
    String server = servers.containsKey(host(ingress)) ? host(ingress) : "_";
    List<Location> all = servers.get(server);
    Location next = new Location(path.getPath(), path.getPath(), isExact(path), ingress, name);
    Optional<Location> earlier = all.stream().filter(one -> one.path.equals(next.path)).findFirst();
    if (earlier.isEmpty() || earlier.get().isExact != next.isExact) {
      all.add(next);
    } else if (next.path.equals("/") && hostsWithRootRule.add(server)) {
      all.set(0, next);
    }
    if (annotation(ingress, "affinity").isPresent()) {
      upstream.affinity = Optional.of(ingress);
      upstream.cookiePaths.add(host(ingress) + " " + path.getPath());
    }
  }

  private static boolean isExact(HTTPIngressPath path) {
    return path.getPathType().equals("Exact");
  }

  private void addCanary(Ingress canary) {
    fallback(canary).ifPresent(name -> merge(name, servers.get("_"), Optional.empty()));
    for (HTTPIngressPath path : paths(canary)) {
      if (servers.containsKey(host(canary))) {
        merge(name(canary, path.getBackend()), servers.get(host(canary)), Optional.of(path));
      }
    }
  }

  /** Without a path, every location matches. An upstream that matches none is deleted. */
  private void merge(String name, List<Location> locations, Optional<HTTPIngressPath> path) {
    Upstream alternative = upstreams.get(name);
    boolean isUsed = false;
    for (Location one : alternative == null ? List.<Location>of() : locations) {
      if (one.upstream.equals(name)) {
        return;
      }
      Upstream primary = upstreams.get(one.upstream);
      if (primary != null
          && !isCanary(primary.creator)
          && path.stream()
              .allMatch(own -> own.getPath().equals(one.path) && isExact(own) == one.isExact)) {
        isUsed = true;
        primary.alternative = primary.alternative.or(() -> Optional.of(name));
        alternative.affinity = primary.affinity;
        alternative.cookiePaths = primary.cookiePaths;
      }
    }
    if (!isUsed) {
      upstreams.remove(name);
    }
  }

  Set<String> hosts() {
    return servers.keySet();
  }

  /** Returns the Ingresses whose annotations may affect a whole server. */
  Stream<Ingress> ingresses(String host) {
    return mains.stream().filter(one -> !paths(one).isEmpty() && host(one).equals(host));
  }

  /** Any {@code tls} entry gives the hosts of the rules a certificate, at least the default one. */
  boolean hasCertificate(String host) {
    return !host.equals("_")
        && Stream.concat(ingresses(host), ingresses("*.test"))
            .anyMatch(ingress -> !ingress.getSpec().getTls().isEmpty());
  }

  List<Location> locations(String host) {
    List<Location> all = servers.get(host);
    return all.stream()
        .sorted(
            Comparator.comparingInt((Location one) -> one.path.length())
                .thenComparing(Location::path)
                .reversed())
        .flatMap(one -> expandPrefix(one, all))
        .toList();
  }

  private static Stream<Location> expandPrefix(Location one, List<Location> all) {
    if (one.path.equals("/") || one.isExact || one.wantsRegex()) {
      return Stream.of(one);
    }
    Location below = one.with(one.path.endsWith("/") ? one.path : one.path + "/", false);
    return all.stream().anyMatch(other -> other.isExact && other.path.equals(one.path))
        ? Stream.of(below)
        : Stream.of(below, one.with(one.path, true));
  }

  /** Returns whether nginx would accept the servers. If not, the admission webhook refuses them. */
  boolean isValid() {
    return hosts().stream()
        .map(this::locations)
        .allMatch(all -> {
          // Even among regular expressions, each auth-url has an exact location for its path.
          boolean isRegex = all.stream().anyMatch(Location::wantsRegex);
          List<String> literal =
              all.stream()
                  .filter(one -> !isRegex || annotation(one.ingress, "auth-url").isPresent())
                  .map(one -> one.isExact + one.path)
                  .toList();
          return Set.copyOf(literal).size() == literal.size();
        });
  }
}
