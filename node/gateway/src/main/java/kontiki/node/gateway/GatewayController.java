package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import kontiki.node.gateway.gatewayapi.GatewayApiInformers;
import kontiki.node.gateway.gatewayapi.GatewayApiSnapshot;
import kontiki.node.gateway.gatewayapi.GatewayApiStatusWriter;
import kontiki.node.gateway.gatewayapi.GatewayApiTranslator;
import kontiki.node.gateway.gatewayapi.GatewayCaBundlePoller;
import kontiki.node.gateway.gatewayapi.GatewayHostnameClaimStore;
import kontiki.node.gateway.gatewayapi.GatewayServices;
import kontiki.node.gateway.gatewayapi.TranslationContext;
import kontiki.node.gateway.gatewayapi.TranslationResult;
import kontiki.node.gateway.objects.AllowedNamespacesAnnotation;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.IngressHostReader;
import kontiki.node.gateway.objects.NginxConfigMaps;
import kontiki.node.gateway.objects.ObjectProblem;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.wire.GatewayServer;
import kontiki.node.gateway.wire.SniCertificateSelector;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EndpointSliceTrimmer;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the cluster's objects and rebuilds the route table and the certificates when they change.
 * Any thread can read immutable snapshots of both. A burst of changes causes a single rebuild.
 */
final class GatewayController implements AutoCloseable {
  /** Batches related objects, which usually arrive in quick succession. */
  private static final Duration DEBOUNCE_DELAY = Duration.ofMillis(20);

  private static final Duration LOAD_RETRY = Duration.ofSeconds(1);
  private static final String ROUTES = "routes";
  private static final Logger LOG = LoggerFactory.getLogger(GatewayController.class);

  private final InformerSet informers;
  private final Informer<Ingress> ingresses;
  private final Informer<IngressClass> classes;
  private final Informer<ConfigMap> nginxConfigMaps;
  private final Informer<Service> services;
  private final Informer<EndpointSlice> slices;
  private final TlsSecretLoader secrets;
  private final WorkLoop<String> loop;
  private final CertificateCache certificateCache;
  private final GatewayApiInformers gateways;
  private final GatewayCaBundlePoller cas;
  private final GatewayApiStatusWriter statuses;
  private final IngressStatusUpdater ingressStatuses;
  private final EventRecorder events;
  private final Optional<DedicatedAddressController> dedicatedAddresses;
  private final IngressRoutePlanner ingressRoutes;
  private final ClusterInternalDestinations network;
  private final GatewayApiTranslator.AddressConfig addressConfig;
  private final InstantSource clock;
  private final GatewayHostnameClaimStore claims;
  private volatile IngressRequestRouter router = RouteTable.EMPTY;
  private volatile SniCertificateSelector certificates;
  private volatile boolean hasSynced;

  /**
   * Creates a controller that has no routes until {@link #start}.
   *
   * @param addressConfig the gateway's shared ports and addresses
   * @param node required to give Gateways dedicated addresses
   */
  GatewayController(
      ApiClient api,
      GatewayApiTranslator.AddressConfig addressConfig,
      Optional<GatewayServices.Node> node,
      ClusterInternalDestinations network,
      InstantSource clock) {
    this.addressConfig = addressConfig;
    this.network = network;
    this.clock = clock;
    informers = new InformerSet(api, clock, RandomGenerator.getDefault());
    loop = new WorkLoop<>("gateway", new WorkQueue<>(clock), key -> refresh());
    events = new EventRecorder(api, "gateway", null, clock);
    ingresses = addInformer(Ingress.class, ListOptions.ALL);
    classes = addInformer(IngressClass.class, ListOptions.ALL);
    nginxConfigMaps = addInformer(ConfigMap.class, NginxConfigMaps.SELECTOR);
    services = addInformer(Service.class, ListOptions.ALL);
    slices =
        addInformer(EndpointSlice.class, ListOptions.ALL).transform(EndpointSliceTrimmer::trim);
    secrets = new TlsSecretLoader(new SecretWatcher(api, clock, this::configure), clock);
    gateways = new GatewayApiInformers(api, clock, events, this::scheduleRefresh);
    cas = new GatewayCaBundlePoller(api, clock, this::scheduleRefresh);
    statuses = new GatewayApiStatusWriter(api, clock);
    ingressStatuses = new IngressStatusUpdater(api, addressConfig.addresses(), clock);
    ingressRoutes =
        new IngressRoutePlanner(api, events, clock, wait -> loop.queue().addAfter(ROUTES, wait));
    claims = new GatewayHostnameClaimStore(api, clock);
    dedicatedAddresses =
        node.map(own ->
            new DedicatedAddressController(
                api,
                new DedicatedAddressController.Stores(services.store(), slices.store()),
                own,
                events,
                clock));
    certificateCache = new CertificateCache(clock.instant(), secrets);
    certificates = certificateCache.fallbackOnly();
  }

  private <T extends HasMetadata> Informer<T> addInformer(Class<T> type, ListOptions selectors) {
    return configure(informers.add(type, selectors));
  }

  private <T extends HasMetadata> Informer<T> configure(Informer<T> informer) {
    return informer
        .withinProcessBudget(events)
        .handler(ResourceHandler.each(object -> scheduleRefresh()));
  }

  private void scheduleRefresh() {
    loop.queue().addAfter(ROUTES, DEBOUNCE_DELAY);
  }

  Informer<IngressClass> classes() {
    return classes;
  }

  /** Starts the informers. */
  void start() {
    informers.start();
    gateways.start();
  }

  /** Starts serving the Gateways that have a dedicated address on this server. */
  void serveDedicatedAddresses(GatewayServer server, GatewayServer.DynamicConfig shared) {
    dedicatedAddresses.ifPresent(own -> own.start(server, shared));
  }

  /** Waits for the caches and builds the first route table. Returns false if a retry is needed. */
  boolean awaitSync(Duration timeout) throws InterruptedException {
    if (!informers.awaitSync(timeout)) {
      return false;
    }
    if (!claims.load()) {
      Thread.sleep(LOAD_RETRY);
      return false;
    }
    // Without the Gateways, Ingresses could take their hosts. But a broken CRD must not block
    // Ingresses.
    if (!gateways.awaitSync(timeout)) {
      LOG.warn("the Gateway API objects have not synced yet; serving Ingresses without them");
    }
    refresh();
    loop.start(1);
    cas.start();
    claims.start();
    statuses.start();
    ingressStatuses.start();
    return true;
  }

  List<String> waiting() {
    return informers.waiting();
  }

  Optional<String> stuck() {
    return loop.stuck()
        .or(gateways::stuck)
        .or(statuses::stuck)
        .or(() -> dedicatedAddresses.flatMap(DedicatedAddressController::stuck));
  }

  Optional<String> ingressStatusStuck() {
    return ingressStatuses.stuck();
  }

  private @Nullable Duration refresh() {
    long startNanos = System.nanoTime();
    IngressClasses own =
        IngressClasses.of(
            classes.store().list(), NginxConfigMaps.of(nginxConfigMaps.store().list()));
    List<Ingress> all = ingresses.store().list();
    List<Ingress> served = IngressHostReader.served(all, own);
    boolean isComplete = gateways.hasSynced();
    Optional<GatewayApiSnapshot> read = gateways.objects();
    GatewayApiSnapshot objects = read.orElse(GatewayApiSnapshot.NONE);
    GatewayApiTranslator first = translator(objects);
    GatewayApiTranslator translator = cas.track(first.caConfigMaps()) ? translator(objects) : first;
    BackendResolver backends =
        new BackendResolver(
            services.store().list(), slices.store().list(), translator.tlsRules(), network);
    TranslationResult translation =
        claims.translate(
            isComplete,
            history ->
                translator.translate(backends, IngressHostReader.claims(served, own), history));
    Map<HostPattern, String> ingressSecrets =
        IngressHostReader.certificates(served, translation.owners());
    secrets.load(ingressSecrets.values());
    SniCertificateSelector selector =
        certificateCache.selectorFor(translation.shared(), ingressSecrets);
    List<RouteEntry> routes =
        ingressRoutes.plan(all, own, translation.owners(), backends, problems(served, objects));
    router = translation.shared().router(routes);
    certificates = selector;
    if (read.isPresent()) {
      dedicatedAddresses.ifPresent(addresses ->
          addresses.serve(
              translation.dedicatedAddresses().stream().map(this::desiredGateway).toList()));
    }
    statuses.write(translation.statuses());
    ingressStatuses.publish(served);
    certificateCache.dropUnused();
    if (secrets.endRound()) {
      // No handler is called when a Secret turns out not to exist.
      loop.queue().addAfter(ROUTES, LOAD_RETRY);
    }
    hasSynced = true;
    LOG.debug(
        "built route table ingresses={} routes={} micros={}",
        served.size(),
        routes.size(),
        (System.nanoTime() - startNanos) / 1_000);
    return null;
  }

  /** Returns the problems of certificates and of the annotation that shares objects. */
  private List<ObjectProblem> problems(List<Ingress> served, GatewayApiSnapshot objects) {
    List<ObjectProblem> problems = certificateCache.problems(served);
    problems.addAll(cas.problems());
    Stream.of(served, classes.store().list(), services.store().list(), objects.gateways())
        .<HasMetadata>flatMap(List::stream)
        .forEach(one -> AllowedNamespacesAnnotation.problem(one).ifPresent(problems::add));
    return problems;
  }

  private GatewayApiTranslator translator(GatewayApiSnapshot objects) {
    return new GatewayApiTranslator(
        objects,
        new TranslationContext(
            addressConfig,
            certificateCache::state,
            cas.certificates(),
            GatewayServices.addresses(objects.gateways(), services.store()::get),
            Timestamps.format(clock.instant())));
  }

  private DedicatedAddressController.DesiredGateway desiredGateway(
      TranslationResult.DedicatedAddress address) {
    SortedMap<Integer, DedicatedAddressController.Port> ports = new TreeMap<>();
    for (TranslationResult.Port port : address.ports()) {
      ports.put(
          port.number(),
          new DedicatedAddressController.Port(
              port.isSecure(),
              port.listeners().router(List.of()),
              certificateCache.selectorFor(port.listeners(), Map.of())));
    }
    return new DedicatedAddressController.DesiredGateway(address.gateway(), ports);
  }

  /** Returns the current router. */
  IngressRequestRouter router() {
    return router;
  }

  SniCertificateSelector certificates() {
    return certificates;
  }

  /** Returns whether the first route table has been built. */
  boolean hasSynced() {
    return hasSynced;
  }

  @Override
  public void close() {
    gateways.close();
    cas.close();
    claims.close();
    statuses.close();
    ingressStatuses.close();
    dedicatedAddresses.ifPresent(DedicatedAddressController::close);
    events.close();
    loop.close();
    ingressRoutes.close();
    secrets.close();
    informers.close();
  }
}
