package kontiki.node.gateway.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.IngressProblem.Reason;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.PathMatcher;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RouteMatch;
import kontiki.node.gateway.route.RoutePolicy;
import org.jspecify.annotations.Nullable;

/** Builds the routes of one Ingress, once the annotations of all Ingresses have been read. */
final class IngressRouteBuilder {
  static final RouteAction BLOCKED =
      new RouteAction.Reject(503, "this route is blocked; the events of its Ingress say why");
  private static final RouteAction NO_RULE =
      new RouteAction.Reject(404, "no route for this path on this host");

  /** Of the Ingresses that have the same path on the same host, the oldest gets the requests. */
  record PathKey(HostPattern host, PathMatcher.Kind kind, String path, RouteMatch.Ports ports) {
    static PathKey of(HostPattern host, PathMatcher path, RouteMatch.Ports ports) {
      return new PathKey(
          host,
          path.kind() == PathMatcher.Kind.START ? PathMatcher.Kind.PREFIX : path.kind(),
          path.text(),
          ports);
    }
  }

  private final String key;
  private final Map<String, String> annotations;
  private final IngressPathTranslator matchers;
  private final Set<HostPattern> hosts;
  private final List<IngressPath> entries;
  private final IngressNamespaceState shared;
  private final IngressClusterState cluster;
  private final IngressProblemCollector problems;
  private RouteMatch.Ports ports = RouteMatch.Ports.BOTH;

  /**
   * @param key {@code namespace/name}
   * @param hosts may still change until the first route is built, as may {@code entries}
   */
  IngressRouteBuilder(
      String key,
      Map<String, String> annotations,
      IngressPathTranslator matchers,
      Set<HostPattern> hosts,
      List<IngressPath> entries) {
    this.key = key;
    this.annotations = annotations;
    this.matchers = matchers;
    this.hosts = hosts;
    this.entries = entries;
    shared = matchers.shared();
    cluster = shared.cluster;
    problems = matchers.problems();
  }

  /**
   * In ingress-nginx, a path that no rule of its host matches has the annotations and the default
   * backend of the host's oldest Ingress. It never reaches a wildcard's rules or those without a
   * host.
   */
  Optional<RouteEntry> rootRoute(HostPattern host, @Nullable IngressAnnotationSettings read) {
    PathKey rest = PathKey.of(host, PathMatcher.REST, RouteMatch.Ports.BOTH);
    if (host.equals(HostPattern.EVERY) || cluster.taken.putIfAbsent(rest, key) != null) {
      return Optional.empty();
    }
    return Optional.of(
        read == null || problems.isBlocked()
            ? route(host, PathMatcher.REST, NO_RULE, RoutePolicy.NONE)
            : route(
                host,
                PathMatcher.REST,
                read.redirect("/").orElse(NO_RULE),
                policy(read, host, true)));
  }

  /** Any path of the hosts of an Ingress that was not translated could be a restricted one. */
  List<RouteEntry> ofUnknownPaths() {
    ports = RouteMatch.Ports.BOTH;
    return Stream.concat(
            hosts.stream()
                .filter(host -> !host.equals(HostPattern.EVERY))
                .map(host -> blocked(host, PathMatcher.ALL)),
            entries.stream()
                .filter(entry -> entry.host().equals(HostPattern.EVERY))
                .map(entry -> blocked(entry.host(), matchers.unknownPath(entry))))
        .toList();
  }

  RouteEntry blocked(HostPattern host, PathMatcher path) {
    return route(host, path, BLOCKED, RoutePolicy.NONE);
  }

  /** Blocks paths that ingress-nginx would serve with the annotations of a canary. */
  List<RouteEntry> ofOrdinaryPaths(CanaryIngress canary, List<IngressPath> paths) {
    List<RouteEntry> routes = new ArrayList<>();
    for (IngressPath entry : paths) {
      routes.add(
          blocked(
              entry,
              matchers.path(entry, canary.needsRegex(entry.path())),
              "ingress-nginx would serve it as if this were no canary, because an older Ingress has"
                  + " its Service. Remove the path, or give it a Service of its own"));
    }
    return routes;
  }

  private RouteEntry blocked(IngressPath entry, PathMatcher path, String cause) {
    problems.add(
        Reason.BLOCKED,
        "Requests for the %s on the host %s get 503: %s"
            .formatted(entry.describe(), entry.host(), cause));
    return blocked(entry.host(), path);
  }

  List<TraefikPrecedence.Router> traefikRouters(IngressAnnotationSettings read) {
    return TraefikPrecedence.routers(entries, read.ports(), annotations);
  }

  /**
   * @param appRootHosts the hosts on which ingress-nginx would apply the app-root
   */
  List<RouteEntry> routes(IngressAnnotationSettings read, Set<HostPattern> appRootHosts) {
    ports = read.ports();
    // An invalid path blocks the earlier ones too.
    List<PathMatcher> paths =
        entries.stream().map(entry -> matchers.path(entry, read.needsRegex(entry.path()))).toList();
    List<PathMatcher> locations = read.locations().stream().map(matchers::location).toList();
    List<RouteEntry> routes = new ArrayList<>();
    if (matchers.isTraefik() && !problems.isBlocked()) {
      cluster
          .traefik
          .outranking(traefikRouters(read), cluster.context.owners())
          .ifPresent(other ->
              problems.block(
                  "Traefik would give some of its requests to the Ingress %s, which is blocked. Correct that one first"
                      .formatted(other)));
    }
    if (problems.isBlocked()) {
      if (hosts.size() * locations.size() <= IngressTranslator.MAX_PATHS) {
        hosts.forEach(host -> locations.forEach(path -> routes.add(blocked(host, path))));
      }
      for (int i = 0; i < paths.size(); i++) {
        IngressPath entry = entries.get(i);
        routes.add(blocked(entry.host(), matchers.blockedPath(entry, paths.get(i))));
        matchers
            .alternativePathRule(entry, read)
            .ifPresent(path -> routes.add(blocked(entry.host(), path)));
      }
      return routes;
    }
    for (int i = 0; i < locations.size(); i++) {
      for (HostPattern host : hosts) {
        routes.add(
            route(host, locations.get(i), read.locations().get(i).action(), RoutePolicy.NONE));
      }
    }
    read.appRoot().ifPresent(action -> routes.addAll(appRootRoutes(read, action, appRootHosts)));
    for (int i = 0; i < paths.size(); i++) {
      IngressPath entry = entries.get(i);
      PathMatcher path = paths.get(i);
      routes.addAll(ofIgnoredPath(entry, path, read).orElseGet(() -> ofPath(entry, path, read)));
    }
    return routes;
  }

  /**
   * If ingress-nginx would ignore a path, returns the routes that keep wider ones from serving it
   * without its restrictions.
   */
  private Optional<List<RouteEntry>> ofIgnoredPath(
      IngressPath entry, PathMatcher path, IngressAnnotationSettings read) {
    if (!matchers.isNginx() || entry.isDefaultBackend()) {
      return Optional.empty();
    }
    boolean isRestricted = !read.policy(false, true).access().equals(RouteAccessRestrictions.OPEN);
    String cause;
    if (cluster.nginx.isTakenByCatchAll(entry)) {
      cause = "an Ingress without rules has a defaultBackend. Remove one of the two";
    } else if (cluster.nginx.isOfCanary(shared.namespace, entry)) {
      cause = "a canary has its Service. Give that canary a Service of its own";
      if (isRestricted) {
        return Optional.of(List.of(blocked(entry, path, cause)));
      }
    } else if (matchers.isHiddenRoot(entry)) {
      cause = "it is Exact, and the host has app-root or regular expressions. Use the type Prefix";
      // Any namespace can cause this among the rules without a host.
      if (isRestricted && entry.host().equals(HostPattern.EVERY)) {
        return Optional.of(List.of(blocked(entry, PathMatcher.exact("/").normalizing(), cause)));
      }
    } else {
      return Optional.empty();
    }
    problems.add(
        Reason.PATH_CONFLICT,
        "As in ingress-nginx, the %s on the host %s gets no requests: %s"
            .formatted(entry.describe(), entry.host(), cause));
    return Optional.of(List.of());
  }

  private List<RouteEntry> ofPath(
      IngressPath entry, PathMatcher path, IngressAnnotationSettings read) {
    List<RouteEntry> routes = new ArrayList<>();
    boolean isOwner =
        cluster
            .taken
            .computeIfAbsent(PathKey.of(entry.host(), path, read.ports()), slot -> key)
            .equals(key);
    if (!isOwner) {
      problems.add(
          Reason.PATH_CONFLICT,
          "An older Ingress has the %s on the host %s and gets its requests, so the backend and annotations of this one do not apply there"
              .formatted(entry.describe(), entry.host()));
    }
    boolean isNginxRoot =
        matchers.isNginx() && entry.path().isEmpty() && !entry.host().equals(HostPattern.EVERY);
    String text = isNginxRoot ? "/" : entry.path();
    RouteAction action =
        read.redirect(text)
            .orElseGet(() ->
                read.forward(text, path.expression().isPresent(), backends(entry, read, isOwner)));
    RoutePolicy policy = policy(read, entry.host(), !entry.isAcmeChallenge());
    routes.add(route(entry.host(), path, action, policy));
    if (!policy.access().equals(RouteAccessRestrictions.OPEN)) {
      matchers
          .alternativePathRule(entry, read)
          .ifPresent(other -> routes.add(route(entry.host(), other, action, policy)));
    }
    return routes;
  }

  /** ingress-nginx redirects before it looks at any other annotation. */
  private List<RouteEntry> appRootRoutes(
      IngressAnnotationSettings read, RouteAction action, Set<HostPattern> appRootHosts) {
    PathMatcher root = PathMatcher.exact("/");
    return matchers.isNginx()
        ? appRootHosts.stream()
            .map(host -> route(host, root.normalizing(), action, RoutePolicy.NONE))
            .toList()
        : hosts.stream().map(host -> route(host, root, action, policy(read, host, true))).toList();
  }

  private List<RouteAction.WeightedBackend> backends(
      IngressPath entry, IngressAnnotationSettings read, boolean isOwner) {
    RouteBackend main = read.withProtocol(entry.resolve(key, cluster.context.backends(), problems));
    CanaryIngress.Slot slot = CanaryIngress.Slot.of(entry);
    return (isOwner
            ? cluster.canaries.getOrDefault(slot, List.of())
            : List.<CanaryIngress.Offer>of())
        .stream()
            .filter(offer -> offer.canary().mayJoin(slot, shared.namespace))
            .findFirst()
            .map(offer -> {
              offer.canary().reportOwnSettings(key, annotations);
              // In ingress-nginx, a canary gets no requests while the main Service has no pod.
              boolean isOff = matchers.isNginx() && main.endpoints().isEmpty();
              return offer
                  .canary()
                  .join(slot, main, isOff ? main : read.withProtocol(offer.backend()));
            })
            .orElseGet(() -> List.of(new RouteAction.WeightedBackend(1, main)));
  }

  private RoutePolicy policy(
      IngressAnnotationSettings read, HostPattern host, boolean authenticates) {
    return read.policy(hasTls(host), authenticates);
  }

  private boolean hasTls(HostPattern host) {
    if (host.equals(HostPattern.EVERY)) {
      return !matchers.isNginx() && shared.tlsHosts.contains(host);
    }
    return shared.tlsHosts.contains(host)
        || host.covering().stream()
            .anyMatch(wider -> !wider.equals(HostPattern.EVERY) && shared.tlsHosts.contains(wider))
        || (matchers.isNginx() && cluster.nginx.hasCertificate(host, cluster.context.owners()));
  }

  private RouteEntry route(
      HostPattern host, PathMatcher path, RouteAction action, RoutePolicy policy) {
    // A route for all paths blocks its host on both ports.
    RouteMatch match =
        RouteMatch.of(path).withPorts(path.equals(PathMatcher.ALL) ? RouteMatch.Ports.BOTH : ports);
    return new RouteEntry("Ingress " + key, shared.namespace, host, match, action, policy);
  }
}
