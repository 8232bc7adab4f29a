package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.IngressHostReader.orEmpty;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.IngressProblem.Reason;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.PathMatcher;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates one Ingress into routes. Ingresses on the same host affect each other, so each of the
 * steps {@link #readRules}, {@link #readAnnotations}, {@link #routes} and {@link #problems} runs
 * for all Ingresses before the next one starts.
 */
final class IngressTranslator {
  static final int MAX_PATHS = 1_000;
  static final int MAX_PATH_LENGTH = 2_048;

  private static final Logger LOG = LoggerFactory.getLogger(IngressTranslator.class);

  private final Ingress ingress;
  private final String namespace;
  private final IngressNamespaceState shared;
  private final IngressClusterState cluster;
  private final IngressPlan.Context context;
  private final IngressProblemCollector problems = new IngressProblemCollector();
  private final IngressPathTranslator matchers;
  private final IngressRouteBuilder builder;
  private final Map<String, String> allAnnotations;
  private final NginxAnnotationReader annotations;
  private final Set<HostPattern> hosts = new LinkedHashSet<>();
  private final Set<HostPattern> appRootHosts = new LinkedHashSet<>();
  private final List<IngressPath> entries = new ArrayList<>();

  /** The paths of a canary that ingress-nginx would serve like those of any other Ingress. */
  private final List<IngressPath> ordinaryPaths = new ArrayList<>();

  private boolean isTranslatable;
  private boolean isCanary;
  private @Nullable IngressAnnotationSettings settings;
  private @Nullable CanaryIngress canary;

  IngressTranslator(Ingress ingress, IngressNamespaceState shared) {
    this.ingress = ingress;
    this.shared = shared;
    namespace = shared.namespace;
    cluster = shared.cluster;
    context = cluster.context;
    allAnnotations = context.classes().annotations(ingress);
    annotations = new NginxAnnotationReader(allAnnotations, problems);
    boolean isNginx = context.classes().isNginx(ingress);
    boolean isTraefik =
        Stream.concat(IngressClasses.className(ingress).stream(), allAnnotations.keySet().stream())
            .anyMatch(name -> name.contains("traefik"));
    matchers = new IngressPathTranslator(shared, problems, isNginx, isTraefik && !isNginx);
    builder = new IngressRouteBuilder(Store.key(ingress), allAnnotations, matchers, hosts, entries);
  }

  String key() {
    return Store.key(ingress);
  }

  List<IngressProblem> problems() {
    for (HostPattern host : problems.blocksHosts() ? Set.<HostPattern>of() : hosts) {
      cluster
          .blockedHosts
          .cause(host, namespace)
          .ifPresent(other ->
              problems.add(
                  Reason.BLOCKED,
                  "All requests to the host %s get 503: the Ingress %s has a restriction for the whole host that cannot be applied. Its events say which"
                      .formatted(host, other)));
    }
    if (canary != null) {
      entries.stream()
          .filter(entry -> !ordinaryPaths.contains(entry))
          .forEach(canary::reportIfUnused);
    }
    return problems.list();
  }

  void readRules() {
    try {
      IngressPath.hosts(ingress).stream()
          .filter(host -> mayUse(host, context.owners().allows(host, namespace)))
          .forEach(hosts::add);
      IngressPath.of(ingress).stream()
          .filter(entry -> hosts.contains(entry.host()))
          .forEach(entries::add);
      readTls();
      isCanary = annotations.strict("canary", NginxAnnotationReader::bool).orElse(false);
      if (matchers.isNginx()) {
        cluster.nginx.addIngress(ingress, entries, isCanary);
      }
      if (entries.removeIf(this::isIgnoredDefaultBackend)) {
        problems.add(
            Reason.PATH_CONFLICT,
            "As in %s, the defaultBackend gets no requests, because this Ingress has a rule%s. Move it to an Ingress without rules"
                .formatted(
                    matchers.isNginx() ? "ingress-nginx" : "Traefik",
                    matchers.isNginx() ? " without a host" : ""));
      }
      isTranslatable = isWithinLimits();
    } catch (RuntimeException e) {
      handleFailure(e);
    }
  }

  private boolean isIgnoredDefaultBackend(IngressPath entry) {
    return entry.isDefaultBackend()
        && !IngressPath.isCatchAll(ingress)
        && (matchers.isTraefik() || (matchers.isNginx() && entry.host().equals(HostPattern.EVERY)));
  }

  private void readTls() {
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
            && entries.stream().allMatch(entry -> entry.path().length() <= MAX_PATH_LENGTH);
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

  void readAnnotations() {
    if (!isTranslatable) {
      return;
    }
    try {
      List<String> refusals = context.classes().refusals(ingress);
      refusals.forEach(problems::block);
      if (isCanary) {
        readCanary(refusals.isEmpty());
      } else {
        readSettings();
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

  private void readCanary(boolean isServed) {
    UnsupportedAnnotations.reportOfCanary(allAnnotations, problems);
    CanaryIngress read = new CanaryIngress(namespace, annotations, shared, problems);
    for (IngressPath entry : entries) {
      if (matchers.isNginx() && cluster.nginx.add(namespace, entry)) {
        ordinaryPaths.add(entry);
        if (read.needsRegex(entry.path())) {
          cluster.nginx.regexHosts.add(entry.host());
        }
      } else if (isServed) {
        RouteBackend backend = entry.resolve(key(), context.backends(), problems);
        cluster
            .canaries
            .computeIfAbsent(CanaryIngress.Slot.of(entry), _ -> new ArrayList<>())
            .add(new CanaryIngress.Offer(read, backend));
      }
    }
    canary = read;
  }

  private void readSettings() {
    RouteAccessRestrictions access =
        new AccessAnnotations(namespace, hosts, matchers.isNginx(), annotations, problems)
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
    for (IngressPath entry : entries) {
      if (!matchers.isNginx() || cluster.nginx.add(namespace, entry)) {
        if (read.needsRegex(entry.path())) {
          matchers.enableRegex(entry.host());
        }
        if (matchers.isNginx() && read.appRoot().isPresent()) {
          appRootHosts.add(entry.host());
        }
      }
    }
    cluster.nginx.appRoots.addAll(appRootHosts);
    if (matchers.isTraefik()
        && problems.isBlocked()
        && !cluster.traefik.addBlocked(key(), builder.traefikRouters(read))) {
      problems.blockHosts(
          "this namespace has more than %d blocked paths for Traefik"
              .formatted(TraefikPrecedence.MAX_BLOCKED_PATHS));
    }
    settings = read;
  }

  List<RouteEntry> routes() {
    List<RouteEntry> routes = new ArrayList<>(ownRoutes());
    if (matchers.isNginx() && !isCanary) {
      hosts.forEach(host -> builder.rootRoute(host, settings).ifPresent(routes::add));
    }
    for (HostPattern host : problems.blocksHosts() ? hosts : Set.<HostPattern>of()) {
      cluster.blockedHosts.add(host, namespace, key());
      if (!host.equals(HostPattern.EVERY)) {
        routes.add(builder.blocked(host, PathMatcher.ALL));
      }
    }
    return routes;
  }

  private List<RouteEntry> ownRoutes() {
    try {
      if (canary != null) {
        return builder.ofOrdinaryPaths(canary, ordinaryPaths);
      }
      if (settings != null) {
        return builder.routes(settings, appRootHosts);
      }
    } catch (RuntimeException e) {
      handleFailure(e);
    }
    return isCanary ? List.of() : builder.ofUnknownPaths();
  }
}
