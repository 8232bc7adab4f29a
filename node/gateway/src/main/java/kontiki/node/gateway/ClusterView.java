package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import kontiki.node.gateway.gatewayapi.CaConfigMaps;
import kontiki.node.gateway.gatewayapi.ClaimStore;
import kontiki.node.gateway.gatewayapi.Environment;
import kontiki.node.gateway.gatewayapi.GatewayFollower;
import kontiki.node.gateway.gatewayapi.GatewayObjects;
import kontiki.node.gateway.gatewayapi.GatewayServices;
import kontiki.node.gateway.gatewayapi.StatusWriter;
import kontiki.node.gateway.gatewayapi.Translation;
import kontiki.node.gateway.gatewayapi.Translator;
import kontiki.node.gateway.objects.Backends;
import kontiki.node.gateway.objects.ClusterNetwork;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.Ingresses;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.Route;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.route.Router;
import kontiki.node.gateway.wire.Certificates;
import kontiki.node.gateway.wire.GatewayServer;
import kontiki.orchestrator.client.ApiClient;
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
final class ClusterView implements AutoCloseable {
  /** Batches related objects, which usually arrive in quick succession. */
  private static final Duration GATHERING = Duration.ofMillis(20);

  private static final Duration LOAD_RETRY = Duration.ofSeconds(1);
  private static final String ROUTES = "routes";
  private static final Logger LOG = LoggerFactory.getLogger(ClusterView.class);

  private final InformerSet informers;
  private final Informer<Ingress> ingresses;
  private final Informer<IngressClass> classes;
  private final Informer<Service> services;
  private final Informer<EndpointSlice> slices;
  private final Informer<Secret> secrets;
  private final WorkLoop<String> loop;
  private final CertificateShelf shelf;
  private final GatewayFollower gateways;
  private final CaConfigMaps cas;
  private final StatusWriter statuses;
  private final EventRecorder events;
  private final SecretEvents secretEvents;
  private final Optional<OwnAddresses> ownAddresses;
  private final IngressRoutes ingressRoutes;
  private final ClusterNetwork network;
  private final Translator.Place place;
  private final InstantSource clock;
  private final ClaimStore claims;
  private volatile Router router = RouteTable.EMPTY;
  private volatile Certificates certificates;
  private volatile boolean isCurrent;

  /**
   * Creates a controller that has no routes until {@link #start}.
   *
   * @param place the gateway's shared ports and addresses
   * @param node required to give Gateways dedicated addresses
   */
  ClusterView(
      ApiClient api,
      Translator.Place place,
      Optional<GatewayServices.Node> node,
      ClusterNetwork network,
      InstantSource clock) {
    this.place = place;
    this.network = network;
    this.clock = clock;
    informers = new InformerSet(api, clock, RandomGenerator.getDefault());
    loop = new WorkLoop<>("gateway", new WorkQueue<>(clock), key -> refresh());
    events = new EventRecorder(api, "gateway", null, clock);
    ingresses = follow(Ingress.class, ListOptions.ALL);
    classes = follow(IngressClass.class, ListOptions.ALL);
    services = follow(Service.class, ListOptions.ALL);
    slices = follow(EndpointSlice.class, ListOptions.ALL);
    secrets = follow(Secret.class, ListOptions.fields("type=kubernetes.io/tls"));
    gateways = new GatewayFollower(api, clock, events, this::changed);
    cas = new CaConfigMaps(api, clock, this::changed);
    statuses = new StatusWriter(api, clock);
    ingressRoutes =
        new IngressRoutes(api, events, clock, wait -> loop.queue().addAfter(ROUTES, wait));
    secretEvents = new SecretEvents(events);
    claims = new ClaimStore(api, clock);
    ownAddresses =
        node.map(own ->
            new OwnAddresses(
                api,
                new OwnAddresses.Stores(services.store(), slices.store()),
                own,
                events,
                clock));
    shelf = new CertificateShelf(clock.instant(), secrets.store()::get);
    certificates = shelf.none();
  }

  private <T extends HasMetadata> Informer<T> follow(Class<T> type, ListOptions selectors) {
    return informers
        .add(type, selectors)
        .withinProcessBudget(events)
        .handler(ResourceHandler.each(object -> changed()));
  }

  private void changed() {
    loop.queue().addAfter(ROUTES, GATHERING);
  }

  /** Returns the informer, so that callers can add handlers before it starts. */
  Informer<Ingress> ingresses() {
    return ingresses;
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
  void serveOwnAddresses(GatewayServer server, GatewayServer.Sources shared) {
    ownAddresses.ifPresent(own -> own.start(server, shared));
  }

  /**
   * Waits for the caches to sync and builds the first route table. Returns false if the call should
   * be retried.
   */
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
    return true;
  }

  List<String> waiting() {
    return informers.waiting();
  }

  Optional<String> stuck() {
    return loop.stuck()
        .or(gateways::stuck)
        .or(statuses::stuck)
        .or(() -> ownAddresses.flatMap(OwnAddresses::stuck));
  }

  private @Nullable Duration refresh() {
    long began = System.nanoTime();
    IngressClasses own = IngressClasses.of(classes.store().list());
    List<Ingress> all = ingresses.store().list();
    List<Ingress> served = Ingresses.own(all, own);
    boolean isComplete = gateways.hasSynced();
    Optional<GatewayObjects> read = gateways.objects();
    GatewayObjects objects = read.orElse(GatewayObjects.NONE);
    Translator first = translator(objects);
    Translator translator = cas.follow(first.caConfigMaps()) ? translator(objects) : first;
    Backends backends =
        new Backends(
            services.store().list(), slices.store().list(), translator.tlsRules(), network);
    Translation translation =
        claims.translate(
            isComplete,
            history -> translator.translate(backends, Ingresses.claims(served, own), history));
    List<Route> routes = ingressRoutes.plan(all, own, translation.owners(), backends);
    Map<HostPattern, String> ingressSecrets = Ingresses.certificates(served, translation.owners());
    router = translation.shared().router(routes);
    certificates = shelf.of(translation.shared(), ingressSecrets);
    if (read.isPresent()) {
      ownAddresses.ifPresent(addresses ->
          addresses.serve(translation.ownAddresses().stream().map(this::wanted).toList()));
    }
    statuses.write(translation.statuses());
    secretEvents.report(served, Set.copyOf(ingressSecrets.values()), shelf::state);
    shelf.dropUnused();
    isCurrent = true;
    LOG.debug(
        "built route table ingresses={} routes={} micros={}",
        served.size(),
        routes.size(),
        (System.nanoTime() - began) / 1_000);
    return null;
  }

  private Translator translator(GatewayObjects objects) {
    return new Translator(
        objects,
        new Environment(
            place,
            shelf::state,
            cas.certificates(),
            GatewayServices.addresses(objects.gateways(), services.store()),
            Timestamps.format(clock.instant())));
  }

  private OwnAddresses.Wanted wanted(Translation.OwnAddress address) {
    SortedMap<Integer, OwnAddresses.Port> ports = new TreeMap<>();
    for (Translation.Port port : address.ports()) {
      ports.put(
          port.number(),
          new OwnAddresses.Port(
              port.isSecure(), port.site().router(List.of()), shelf.of(port.site(), Map.of())));
    }
    return new OwnAddresses.Wanted(address.gateway(), ports);
  }

  /** Returns the current router. */
  Router router() {
    return router;
  }

  Certificates certificates() {
    return certificates;
  }

  /** Returns whether the first route table has been built. */
  boolean isCurrent() {
    return isCurrent;
  }

  @Override
  public void close() {
    gateways.close();
    cas.close();
    claims.close();
    statuses.close();
    ownAddresses.ifPresent(OwnAddresses::close);
    events.close();
    loop.close();
    ingressRoutes.close();
    informers.close();
  }
}
