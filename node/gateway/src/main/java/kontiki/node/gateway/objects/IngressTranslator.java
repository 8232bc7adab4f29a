package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.IngressHostReader.orEmpty;

import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import io.fabric8.kubernetes.api.model.networking.v1.IngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates one Ingress into routes. Ingresses on the same host affect each other, so all
 * annotations are read before any routes are built.
 */
final class IngressTranslator {
  static final int MAX_PATHS = 1_000;
  static final int MAX_PATH_LENGTH = 2_048;

  static final RouteAction BLOCKED =
      new RouteAction.Reject(503, "this route is blocked; the events of its Ingress say why");
  private static final RouteAction NO_RULE =
      new RouteAction.Reject(404, "no route for this path on this host");
  private static final Logger LOG = LoggerFactory.getLogger(IngressTranslator.class);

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

  /** A path of a rule, or with an empty {@code path} a default backend. */
  record Entry(HostPattern host, String path, String type, IngressBackend backend) {
    static final String ACME_CHALLENGE = "/.well-known/acme-challenge";

    /** A CA cannot sign in, so ingress-nginx exempts such a rule from authentication. */
    boolean isAcmeChallenge() {
      return (path + "/").startsWith(ACME_CHALLENGE + "/") && !path.contains("|");
    }

    boolean isExact() {
      return type.equals("Exact");
    }

    boolean isLiteral() {
      return isExact() || type.equals("Prefix");
    }

    String describe() {
      return path.isEmpty() ? "default backend" : "path " + path;
    }
  }

  private final Ingress ingress;
  private final String namespace;
  private final IngressNamespaceState shared;
  private final IngressPlan.Context context;
  private final IngressProblemCollector problems = new IngressProblemCollector();
  private final IngressPathTranslator matchers;
  private final Set<HostPattern> hosts = new LinkedHashSet<>();
  private final Set<HostPattern> appRootHosts = new LinkedHashSet<>();
  private final List<Entry> entries = new ArrayList<>();
  private @Nullable IngressAnnotationSettings settings;
  private final Map<CanaryIngress.Slot, List<CanaryIngress.Offer>> canaries;
  private final Map<String, String> allAnnotations;
  private boolean isCanary;
  private @Nullable CanaryIngress canary;

  /**
   * @param canaries shared by all Ingresses; each canary adds its paths, oldest first
   */
  IngressTranslator(
      Ingress ingress,
      IngressNamespaceState shared,
      Map<CanaryIngress.Slot, List<CanaryIngress.Offer>> canaries,
      IngressPlan.Context context) {
    this.canaries = canaries;
    this.allAnnotations = context.classes().annotations(ingress);
    this.ingress = ingress;
    this.namespace = ingress.getMetadata().getNamespace();
    this.shared = shared;
    this.context = context;
    boolean isNginx = context.classes().isNginx(ingress);
    boolean isTraefik =
        Stream.concat(IngressClasses.className(ingress).stream(), allAnnotations.keySet().stream())
            .anyMatch(name -> name.contains("traefik"));
    this.matchers = new IngressPathTranslator(shared, problems, isNginx, isTraefik && !isNginx);
  }

  String key() {
    return Store.key(ingress);
  }

  /** Call this after all Ingresses have built their routes. */
  List<IngressProblem> problems(BlockedHosts blockedHosts) {
    for (HostPattern host : problems.blocksHosts() ? Set.<HostPattern>of() : hosts) {
      blockedHosts
          .cause(host, namespace)
          .ifPresent(other ->
              problems.add(
                  Reason.BLOCKED,
                  "All requests to the host %s get 503: the Ingress %s has a restriction for the whole host that cannot be applied. Its events say which"
                      .formatted(host, other)));
    }
    if (canary != null) {
      entries.forEach(canary::reportIfUnused);
    }
    return problems.list();
  }

  void readAnnotations() {
    try {
      readRules();
      NginxAnnotationReader annotations = new NginxAnnotationReader(allAnnotations, problems);
      isCanary = annotations.strict("canary", NginxAnnotationReader::bool).orElse(false);
      if (!isWithinLimits()) {
        return;
      }
      List<String> refusals = context.classes().refusals(ingress);
      refusals.forEach(problems::block);
      if (isCanary) {
        UnsupportedAnnotations.reportOfCanary(allAnnotations, problems);
        CanaryIngress read = new CanaryIngress(namespace, annotations, shared, problems);
        for (Entry entry : refusals.isEmpty() ? entries : List.<Entry>of()) {
          canaries
              .computeIfAbsent(CanaryIngress.Slot.of(entry), _ -> new ArrayList<>())
              .add(new CanaryIngress.Offer(read, backend(entry.backend)));
        }
        canary = read;
      } else {
        readSettings(annotations);
      }
    } catch (RuntimeException e) {
      handleFailure(e);
    }
  }

  private void handleFailure(RuntimeException cause) {
    LOG.error("cannot translate an Ingress name={}", key(), cause);
    problems.block("the gateway failed to translate it, and its log has the cause");
    settings = null;
  }

  private void readRules() {
    List<IngressRule> rules = orEmpty(ingress.getSpec().getRules());
    for (IngressRule rule : rules) {
      HostPattern host = IngressHostReader.host(rule.getHost());
      if (mayUse(host, context.owners().allows(host, namespace))) {
        hosts.add(host);
        for (HTTPIngressPath path :
            rule.getHttp() == null
                ? List.<HTTPIngressPath>of()
                : orEmpty(rule.getHttp().getPaths())) {
          String text = path.getPath() == null || path.getPath().isEmpty() ? "/" : path.getPath();
          entries.add(
              new Entry(
                  host,
                  text,
                  Objects.requireNonNullElse(path.getPathType(), ""),
                  path.getBackend()));
        }
      }
    }
    IngressBackend defaultBackend = ingress.getSpec().getDefaultBackend();
    if (defaultBackend != null) {
      if (rules.isEmpty()) {
        hosts.add(HostPattern.EVERY);
      }
      hosts.forEach(host -> entries.add(new Entry(host, "", "", defaultBackend)));
    }
    for (IngressTLS tls : orEmpty(ingress.getSpec().getTls())) {
      List<String> names = orEmpty(tls.getHosts());
      shared.tlsHosts.addAll(
          names.isEmpty()
              ? hosts
              : names.stream()
                  .map(IngressHostReader::host)
                  .filter(host -> mayUse(host, context.owners().allowsCertificate(host, namespace)))
                  .toList());
    }
  }

  private boolean mayUse(HostPattern host, boolean isAllowed) {
    if (!isAllowed) {
      problems.add(
          Reason.HOST_CONFLICT,
          "The rules and certificate for %s are not used: the host belongs to another namespace. Its owner can share it with the annotation %s"
              .formatted(host, AllowedNamespacesAnnotation.ANNOTATION));
    }
    return isAllowed;
  }

  private boolean isWithinLimits() {
    boolean isWithin =
        entries.size() <= MAX_PATHS
            && hosts.size() <= MAX_PATHS
            && entries.stream().allMatch(entry -> entry.path.length() <= MAX_PATH_LENGTH);
    if (!isWithin) {
      problems.block(
          "an Ingress may have %d paths of %d characters. %s until it is smaller"
              .formatted(
                  MAX_PATHS,
                  MAX_PATH_LENGTH,
                  isCanary ? "This canary is unused" : "Its hosts are blocked"));
    }
    return isWithin;
  }

  private void readSettings(NginxAnnotationReader annotations) {
    RouteAccessRestrictions access =
        new AccessAnnotations(namespace, hosts, annotations, problems)
            .read(
                shared.passwordFiles,
                context.backends(),
                context.classes().inherits(ingress, "auth-url"));
    IngressAnnotationSettings read =
        new IngressAnnotationSettings(key(), matchers.isNginx(), annotations, access, problems);
    if (hosts.size() * read.locations().size() > MAX_PATHS) {
      problems.blockHosts(
          "the locations of its server-snippet, times its hosts, are more than " + MAX_PATHS);
    }
    for (Entry entry : entries) {
      if (!matchers.isNginx() || shared.nginxLocations.add(entry)) {
        if (read.needsRegex(entry.path)) {
          shared.regexHosts.add(entry.host);
        }
        if (matchers.isNginx() && read.appRoot().isPresent()) {
          appRootHosts.add(entry.host);
        }
      }
    }
    shared.nginxLocations.appRoots.addAll(appRootHosts);
    if (matchers.isTraefik()
        && problems.isBlocked()
        && !shared.traefik.addBlocked(key(), entries, read.ports())) {
      problems.blockHosts(
          "this namespace has more than %d blocked paths for Traefik"
              .formatted(TraefikPrecedence.MAX_BLOCKED_PATHS));
    }
    settings = read;
  }

  /**
   * @param taken the Ingress that owns each path so far
   */
  List<RouteEntry> routes(Map<PathKey, String> taken, BlockedHosts blockedHosts) {
    List<RouteEntry> routes = new ArrayList<>(ownRoutes(taken));
    if (matchers.isNginx() && !isCanary) {
      hosts.forEach(host -> rootRoute(host, taken).ifPresent(routes::add));
    }
    for (HostPattern host : problems.blocksHosts() ? hosts : Set.<HostPattern>of()) {
      blockedHosts.add(host, namespace, key());
      if (!host.equals(HostPattern.EVERY)) {
        routes.add(blocked(host, PathMatcher.ALL));
      }
    }
    return routes;
  }

  /**
   * In ingress-nginx, a path that no rule of its host matches has the annotations and the default
   * backend of the host's oldest Ingress. It never reaches a wildcard's rules or those without a
   * host.
   */
  private Optional<RouteEntry> rootRoute(HostPattern host, Map<PathKey, String> taken) {
    PathKey rest = PathKey.of(host, PathMatcher.REST, RouteMatch.Ports.BOTH);
    if (host.equals(HostPattern.EVERY) || taken.putIfAbsent(rest, key()) != null) {
      return Optional.empty();
    }
    IngressAnnotationSettings read = settings;
    return Optional.of(
        read == null || problems.isBlocked()
            ? route(host, PathMatcher.REST, NO_RULE, RoutePolicy.NONE)
            : route(
                host,
                PathMatcher.REST,
                read.redirect("/").orElse(NO_RULE),
                policy(read, host, true)));
  }

  private List<RouteEntry> ownRoutes(Map<PathKey, String> taken) {
    if (isCanary) {
      return List.of();
    }
    try {
      if (settings != null) {
        return routes(settings, taken);
      }
    } catch (RuntimeException e) {
      handleFailure(e);
    }
    // Its paths are not known, so any path of its hosts could be a restricted one.
    return Stream.concat(
            hosts.stream()
                .filter(host -> !host.equals(HostPattern.EVERY))
                .map(host -> blocked(host, PathMatcher.ALL)),
            entries.stream()
                .filter(entry -> entry.host.equals(HostPattern.EVERY))
                .map(entry -> blocked(entry.host, matchers.unknownPath(entry))))
        .toList();
  }

  private RouteEntry blocked(HostPattern host, PathMatcher path) {
    return route(host, path, BLOCKED, RoutePolicy.NONE);
  }

  private List<RouteEntry> routes(IngressAnnotationSettings read, Map<PathKey, String> taken) {
    // An invalid path blocks the earlier ones too.
    List<PathMatcher> paths = entries.stream().map(entry -> matchers.path(entry, read)).toList();
    List<PathMatcher> locations = read.locations().stream().map(matchers::location).toList();
    List<RouteEntry> routes = new ArrayList<>();
    if (matchers.isTraefik() && !problems.isBlocked()) {
      shared
          .traefik
          .outranking(entries, read.ports())
          .ifPresent(other ->
              problems.block(
                  "Traefik would give some of its requests to the Ingress %s, which is blocked. Correct that one first"
                      .formatted(other)));
    }
    if (problems.isBlocked()) {
      if (hosts.size() * locations.size() <= MAX_PATHS) {
        hosts.forEach(host -> locations.forEach(path -> routes.add(blocked(host, path))));
      }
      for (int i = 0; i < paths.size(); i++) {
        Entry entry = entries.get(i);
        routes.add(blocked(entry.host, matchers.blockedPath(entry, paths.get(i))));
        matchers
            .alternativePathRule(entry, read)
            .ifPresent(path -> routes.add(blocked(entry.host, path)));
      }
      return routes;
    }
    for (int i = 0; i < locations.size(); i++) {
      for (HostPattern host : hosts) {
        routes.add(
            route(host, locations.get(i), read.locations().get(i).action(), RoutePolicy.NONE));
      }
    }
    read.appRoot().ifPresent(action -> routes.addAll(appRootRoutes(read, action)));
    for (int i = 0; i < paths.size(); i++) {
      Entry entry = entries.get(i);
      PathMatcher path = paths.get(i);
      if (matchers.isHiddenRoot(entry)) {
        problems.add(
            Reason.PATH_CONFLICT,
            "As in ingress-nginx, the Exact path / gets no requests, because the host %s has app-root or regular expressions. Use the type Prefix"
                .formatted(entry.host));
        continue;
      }
      boolean isOwner =
          taken
              .computeIfAbsent(PathKey.of(entry.host, path, read.ports()), slot -> key())
              .equals(key());
      if (!isOwner) {
        problems.add(
            Reason.PATH_CONFLICT,
            "An older Ingress has the %s on the host %s and gets its requests, so the backend and annotations of this one do not apply there"
                .formatted(entry.describe(), entry.host));
      }
      boolean isNginxRoot =
          matchers.isNginx() && entry.path.isEmpty() && !entry.host.equals(HostPattern.EVERY);
      String text = isNginxRoot ? "/" : entry.path;
      RouteAction action =
          read.redirect(text)
              .orElseGet(() ->
                  read.forward(
                      text, path.expression().isPresent(), backends(entry, read, isOwner)));
      RoutePolicy policy = policy(read, entry.host, !entry.isAcmeChallenge());
      routes.add(route(entry.host, path, action, policy));
      if (!policy.access().equals(RouteAccessRestrictions.OPEN)) {
        matchers
            .alternativePathRule(entry, read)
            .ifPresent(other -> routes.add(route(entry.host, other, action, policy)));
      }
    }
    return routes;
  }

  /** ingress-nginx redirects before it looks at any other annotation. */
  private List<RouteEntry> appRootRoutes(IngressAnnotationSettings read, RouteAction action) {
    PathMatcher root = PathMatcher.exact("/");
    return matchers.isNginx()
        ? appRootHosts.stream()
            .map(host -> route(host, root.normalizing(), action, RoutePolicy.NONE))
            .toList()
        : hosts.stream().map(host -> route(host, root, action, policy(read, host, true))).toList();
  }

  private List<RouteAction.WeightedBackend> backends(
      Entry entry, IngressAnnotationSettings read, boolean isOwner) {
    RouteBackend main = read.withProtocol(backend(entry.backend));
    CanaryIngress.Slot slot = CanaryIngress.Slot.of(entry);
    return (isOwner ? canaries.getOrDefault(slot, List.of()) : List.<CanaryIngress.Offer>of())
        .stream()
            .filter(offer -> offer.canary().mayJoin(slot, namespace))
            .findFirst()
            .map(offer -> {
              offer.canary().reportOwnSettings(key(), allAnnotations);
              return offer.canary().join(slot, main, read.withProtocol(offer.backend()));
            })
            .orElseGet(() -> List.of(new RouteAction.WeightedBackend(1, main)));
  }

  private RoutePolicy policy(
      IngressAnnotationSettings read, HostPattern host, boolean authenticates) {
    return read.policy(
        shared.tlsHosts.contains(host)
            || host.covering().stream()
                .anyMatch(
                    wider -> !wider.equals(HostPattern.EVERY) && shared.tlsHosts.contains(wider)),
        authenticates);
  }

  private RouteEntry route(
      HostPattern host, PathMatcher path, RouteAction action, RoutePolicy policy) {
    // A route for all paths blocks its host on both ports.
    RouteMatch.Ports ports =
        settings == null || path.equals(PathMatcher.ALL) ? RouteMatch.Ports.BOTH : settings.ports();
    return new RouteEntry(
        "Ingress " + key(), namespace, host, RouteMatch.of(path).withPorts(ports), action, policy);
  }

  private RouteBackend backend(IngressBackend named) {
    var service = named.getService();
    if (service == null || service.getPort() == null) {
      problems.add(
          Reason.BACKEND_NOT_ALLOWED,
          "A resource backend gets no requests: only Services are supported");
      return RouteBackend.unavailable(
          key(), "the backend of this route is not a service; only services are supported");
    }
    String port = service.getPort().getName();
    RouteBackend backend =
        context
            .backends()
            .resolve(
                namespace,
                service.getName(),
                port == null || port.isEmpty()
                    ? String.valueOf(service.getPort().getNumber())
                    : port);
    if (BackendResolver.isMisconfigured(backend)) {
      problems.add(
          BackendResolver.reason(backend),
          "Requests for the Service %s fail: %s"
              .formatted(service.getName(), backend.unavailableReason()));
    }
    return backend;
  }
}
