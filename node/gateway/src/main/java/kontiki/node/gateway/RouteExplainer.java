package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.node.gateway.gatewayapi.GatewayApiTranslator;
import kontiki.node.gateway.gatewayapi.GatewayCaBundlePoller;
import kontiki.node.gateway.gatewayapi.GatewayHostnameClaimStore;
import kontiki.node.gateway.gatewayapi.GatewayServices;
import kontiki.node.gateway.gatewayapi.ListenerGroup;
import kontiki.node.gateway.gatewayapi.TlsSecretState;
import kontiki.node.gateway.gatewayapi.TranslationContext;
import kontiki.node.gateway.gatewayapi.TranslationResult;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.objects.IngressHostReader;
import kontiki.node.gateway.objects.IngressPlan;
import kontiki.node.gateway.objects.IngressProblem;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.OriginalClient;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RouteMatch;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import kontiki.node.gateway.route.TlsHandshakeInfo;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Store;
import tools.jackson.databind.JsonNode;

/**
 * Computes what the gateway does with a GET request, by running its translators and its router on
 * the objects for one host. The shared ports are taken to be 80 and 443. Not thread-safe.
 */
public final class RouteExplainer {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  /** The problems that keep a whole Ingress or host from being served. */
  private static final Set<IngressProblem.Reason> CAUSES =
      Set.of(
          IngressProblem.Reason.BLOCKED,
          IngressProblem.Reason.HOST_CONFLICT,
          IngressProblem.Reason.CLASS_NOT_SERVED);

  /** One possible result of a request. A route has one for each backend with a weight. */
  public record Outcome(RoutingDecision decision, Optional<RouteBackend> backend) {}

  /** A warning about an Ingress, or a failed condition of a route or Gateway. */
  public record Finding(HasMetadata object, String message) {}

  /**
   * The listeners that get the request.
   *
   * @param addresses empty if the gateway has published none
   */
  public record EntryPoint(List<String> addresses, boolean isDedicated, ListenerGroup listeners) {}

  private final RouteObjectSource source;
  private final RoutingRequestAttributes request;
  private final int port;
  private final HostRouteObjects objects;
  private final Map<String, List<String>> dedicatedAddresses;
  private final List<String> sharedAddresses;
  private final TranslationResult translation;
  private final IngressPlan plan;
  private final Map<HostPattern, String> ingressSecrets;

  /** Reads and translates the objects. */
  public RouteExplainer(
      RouteObjectSource source, RoutingRequestAttributes request, int port, String clusterDomain) {
    this.source = source;
    this.request = request;
    this.port = port;
    objects = new HostRouteObjects(source, request.host());
    Function<String, Optional<Service>> services = key -> objects.find(Service.class, key);
    dedicatedAddresses = GatewayServices.addresses(objects.gatewayApi.gateways(), services);
    sharedAddresses = objects.publishedAddresses(dedicatedAddresses.keySet());
    Map<String, String> cas = new HashMap<>();
    for (String key : translator(Map.of()).caConfigMaps()) {
      objects
          .find(ConfigMap.class, key)
          .flatMap(GatewayCaBundlePoller::validPem)
          .ifPresent(pem -> cas.put(key, pem));
    }
    GatewayApiTranslator translator = translator(cas);
    Map<String, Function<String, List<EndpointSlice>>> slices = new HashMap<>();
    BackendResolver backends =
        new BackendResolver(
            services,
            key ->
                slices
                    .computeIfAbsent(
                        Store.namespaceOf(key),
                        namespace ->
                            BackendResolver.indexSlices(
                                objects.list(EndpointSlice.class, namespace)))
                    .apply(key),
            translator.tlsRules(),
            new ClusterInternalDestinations(
                clusterDomain, ClusterInternalDestinations.CLOSED.guard()));
    List<Ingress> served = IngressHostReader.served(objects.allIngresses, objects.classes);
    translation =
        translator.translate(
            backends,
            IngressHostReader.claims(served, objects.classes),
            GatewayHostnameClaimStore.read(key -> objects.find(ConfigMap.class, key)));
    plan =
        IngressPlan.of(
            objects.ingresses,
            new IngressPlan.Context(
                objects.classes, translation.owners(), backends, source::authSecret));
    ingressSecrets = IngressHostReader.certificates(served, translation.owners());
  }

  private GatewayApiTranslator translator(Map<String, String> cas) {
    Set<String> needed = request.secure() ? objects.listenerSecrets() : Set.of();
    return new GatewayApiTranslator(
        objects.gatewayApi,
        new TranslationContext(
            new GatewayApiTranslator.AddressConfig(
                HTTP_PORT, HTTPS_PORT, sharedAddresses, !dedicatedAddresses.isEmpty()),
            key -> {
              Optional<String> problem =
                  needed.contains(key) ? secretProblem(key) : Optional.empty();
              return new TlsSecretState(problem.isEmpty(), problem);
            },
            cas,
            dedicatedAddresses,
            ""));
  }

  private Optional<String> secretProblem(String key) {
    return source
        .get(Secret.class, key)
        .flatMap(found ->
            CertificateCache.problem(
                key,
                found.stream()
                    .filter(one -> "kubernetes.io/tls".equals(one.getType()))
                    .findFirst()));
  }

  /** Returns the gateway's shared addresses, which are usually those of its node. */
  public List<String> sharedAddresses() {
    return sharedAddresses;
  }

  /** Returns the Ingresses, routes and Gateways that name the host. */
  public List<HasMetadata> objectsWithHost() {
    return objects.candidates().stream().filter(objects::namesHost).toList();
  }

  /** Returns the Ingresses and Gateways through which another controller may serve the host. */
  public List<HasMetadata> foreignObjects() {
    return objects.candidates().stream()
        .filter(one ->
            (one instanceof Gateway gateway && objects.isForeign(gateway))
                || (one instanceof Ingress ingress
                    && !objects.classes.serves(ingress)
                    && !plan.problems().containsKey(Store.key(ingress))))
        .toList();
  }

  /** Returns the listeners on the request's port, preferring those with a route for it. */
  public Optional<EntryPoint> entryPoint() {
    List<EntryPoint> all = new ArrayList<>();
    if (port == (request.secure() ? HTTPS_PORT : HTTP_PORT)) {
      all.add(new EntryPoint(sharedAddresses, false, translation.shared()));
    }
    for (TranslationResult.DedicatedAddress dedicated : translation.dedicatedAddresses()) {
      List<String> addresses =
          dedicatedAddresses.getOrDefault(dedicated.gateway().getMetadata().getUid(), List.of());
      dedicated.ports().stream()
          .filter(one -> one.number() == port && one.isSecure() == request.secure())
          .forEach(one -> all.add(new EntryPoint(addresses, true, one.listeners())));
    }
    return all.stream()
        .filter(one -> route(one).isPresent())
        .findFirst()
        .or(() -> all.stream().findFirst());
  }

  private List<RouteEntry> ingressRoutes(EntryPoint entryPoint) {
    return entryPoint.isDedicated() ? List.of() : plan.routes();
  }

  private Optional<ListenerGroup.TlsSettings> tls(EntryPoint entryPoint) {
    Map<HostPattern, String> secrets = entryPoint.isDedicated() ? Map.of() : ingressSecrets;
    return entryPoint
        .listeners()
        .tlsSettings(request.host(), secrets)
        .or(() ->
            entryPoint
                .listeners()
                .ingressSecret(request.host(), secrets)
                .map(ListenerGroup.TlsSettings::new));
  }

  /** Returns the handshake of a client that has any required certificate. */
  public TlsHandshakeInfo handshake(EntryPoint entryPoint) {
    return request.secure()
        ? new TlsHandshakeInfo(
            request.host(), tls(entryPoint).map(one -> one.clients().requiredCas()).orElse(""))
        : TlsHandshakeInfo.NONE;
  }

  /** Returns why the gateway cannot load a certificate for an HTTPS request. */
  public Optional<String> certificateProblem(EntryPoint entryPoint) {
    if (!request.secure()) {
      return Optional.empty();
    }
    String secret = tls(entryPoint).map(ListenerGroup.TlsSettings::secret).orElse("");
    return secret.isEmpty()
        ? Optional.of("no tls entry or listener has one")
        : secretProblem(secret);
  }

  private Optional<RouteEntry> route(EntryPoint entryPoint) {
    return entryPoint
        .listeners()
        .findRoute(ingressRoutes(entryPoint), request, handshake(entryPoint));
  }

  /** Returns the Ingress or route that matches the request. */
  public Optional<HasMetadata> match(EntryPoint entryPoint) {
    return route(entryPoint)
        .flatMap(route ->
            objects.candidates().stream()
                .filter(one -> route.origin().equals(one.getKind() + " " + Store.key(one)))
                .findFirst());
  }

  /** Returns the paths that are served for the host. */
  public List<String> paths(EntryPoint entryPoint) {
    return Stream.concat(
            ingressRoutes(entryPoint).stream(), entryPoint.listeners().routes().stream())
        .filter(route ->
            route.host().matches(request.host())
                && translation.owners().allows(route.host(), route.namespace()))
        .filter(route ->
            route.condition().ports()
                != (request.secure() ? RouteMatch.Ports.PLAIN : RouteMatch.Ports.SECURE))
        .map(route -> route.condition().path().text())
        .map(path -> path.isEmpty() ? "/" : path)
        .toList();
  }

  /** Routes the request of a client once for each backend. */
  public List<Outcome> outcomes(EntryPoint entryPoint, InetAddress client) {
    IngressRequestRouter router =
        entryPoint
            .listeners()
            .router(ingressRoutes(entryPoint))
            .forHandshake(handshake(entryPoint));
    RoutingRequestAttributes sent =
        request.withPeer(new OriginalClient(client, request.secure(), port));
    List<Outcome> outcomes = new ArrayList<>();
    if (route(entryPoint).map(RouteEntry::action).orElse(null)
        instanceof RouteAction.Forward forward) {
      int offset = 0;
      for (RouteAction.WeightedBackend share : forward.backends()) {
        if (share.weight() > 0) {
          outcomes.add(
              new Outcome(
                  router.decide(sent, sent.target(), offset), Optional.of(share.backend())));
          offset += share.weight();
        }
      }
    }
    return outcomes.isEmpty()
        ? List.of(new Outcome(router.decide(sent, sent.target(), 0), Optional.empty()))
        : outcomes;
  }

  /**
   * Returns the problems of the objects that may apply to the host, first of those that name it.
   */
  public List<Finding> findings() {
    IdentityHashMap<HasMetadata, Object> statuses = new IdentityHashMap<>();
    translation.statuses().forEach(status -> statuses.put(status.object(), status.desired()));
    return objects.candidates().stream()
        .sorted(
            Comparator.comparing((HasMetadata one) -> !objects.namesHost(one))
                .thenComparing(one -> !(one instanceof Gateway)))
        .flatMap(one ->
            (one instanceof Ingress
                    ? warnings(one)
                    : failedConditions(statuses.getOrDefault(one, one)))
                .map(message -> new Finding(one, message)))
        .toList();
  }

  private Stream<String> warnings(HasMetadata ingress) {
    return plan.problems().getOrDefault(Store.key(ingress), List.of()).stream()
        .sorted(Comparator.comparing(IngressProblem::reason))
        .filter(problem -> CAUSES.contains(problem.reason()))
        .map(IngressProblem::message);
  }

  private static Stream<String> failedConditions(Object status) {
    List<JsonNode> lists = Json.tree(Json.write(status)).findValues("conditions");
    if (lists.isEmpty()) {
      return Stream.of("no controller has accepted it; check its parentRefs or gatewayClassName");
    }
    // The conditions of listeners come last, and say more than those of their Gateway.
    return lists.reversed().stream()
        .flatMap(JsonNode::valueStream)
        .filter(one ->
            one.path("status").asString("").equals("False")
                && Set.of("Accepted", "ResolvedRefs", "Programmed")
                    .contains(one.path("type").asString("")))
        .map(one -> one.path("message").asString(""));
  }
}
