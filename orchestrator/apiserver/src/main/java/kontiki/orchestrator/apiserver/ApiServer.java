package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.admission.Admission;
import kontiki.orchestrator.apiserver.admission.policy.TypeCheckLoop;
import kontiki.orchestrator.apiserver.aggregation.AggregatedRoutes;
import kontiki.orchestrator.apiserver.aggregation.AggregationLoop;
import kontiki.orchestrator.apiserver.aggregation.FrontProxy;
import kontiki.orchestrator.apiserver.aggregation.RemoteDocuments;
import kontiki.orchestrator.apiserver.aggregation.ServiceRecords;
import kontiki.orchestrator.apiserver.audit.Audit;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.BootstrapPolicy;
import kontiki.orchestrator.apiserver.authorization.CurrentAuthorizer;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.bootstrap.Bootstrap;
import kontiki.orchestrator.apiserver.bootstrap.ExtensionAuthentication;
import kontiki.orchestrator.apiserver.bootstrap.ServerEndpoints;
import kontiki.orchestrator.apiserver.bootstrap.ServiceNetwork;
import kontiki.orchestrator.apiserver.cache.Compactor;
import kontiki.orchestrator.apiserver.cache.StoreFeed;
import kontiki.orchestrator.apiserver.connect.ConnectRoutes;
import kontiki.orchestrator.apiserver.definitions.DefinitionLoop;
import kontiki.orchestrator.apiserver.encryption.EncryptedStorage;
import kontiki.orchestrator.apiserver.fairness.FlowControl;
import kontiki.orchestrator.apiserver.fairness.FlowLoop;
import kontiki.orchestrator.apiserver.fairness.FlowObjects;
import kontiki.orchestrator.apiserver.fairness.FlowPolicy;
import kontiki.orchestrator.apiserver.health.CertificateMetrics;
import kontiki.orchestrator.apiserver.health.Health;
import kontiki.orchestrator.apiserver.http.AccessLog;
import kontiki.orchestrator.apiserver.http.Answers;
import kontiki.orchestrator.apiserver.http.ComponentRoutes;
import kontiki.orchestrator.apiserver.http.DiscoveryRoutes;
import kontiki.orchestrator.apiserver.http.Dispatcher;
import kontiki.orchestrator.apiserver.http.Entrance;
import kontiki.orchestrator.apiserver.http.OpenApiRoutes;
import kontiki.orchestrator.apiserver.http.Opening;
import kontiki.orchestrator.apiserver.http.PathRoutes;
import kontiki.orchestrator.apiserver.http.RequestChain;
import kontiki.orchestrator.apiserver.http.RequestMetrics;
import kontiki.orchestrator.apiserver.http.ResourceRoutes;
import kontiki.orchestrator.apiserver.http.SpecialRoutes;
import kontiki.orchestrator.apiserver.http.Tables;
import kontiki.orchestrator.apiserver.http.TokenDocuments;
import kontiki.orchestrator.apiserver.outbound.Callouts;
import kontiki.orchestrator.apiserver.outbound.Kubelets;
import kontiki.orchestrator.apiserver.outbound.ServiceAddresses;
import kontiki.orchestrator.apiserver.registry.HeapRoom;
import kontiki.orchestrator.apiserver.registry.ObjectDeleter;
import kontiki.orchestrator.apiserver.registry.ObjectReader;
import kontiki.orchestrator.apiserver.registry.ObjectWriter;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ServiceAllocations;
import kontiki.orchestrator.apiserver.registry.ServiceRanges;
import kontiki.orchestrator.apiserver.registry.ServiceStrategy;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.registry.Strategies;
import kontiki.orchestrator.apiserver.reload.FollowedFiles;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.ForeignStoreException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
import kontiki.orchestrator.apiserver.usage.UsageRoutes;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import kontiki.pki.transport.TransportLimits;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires together and runs an API server. It listens immediately and becomes ready once its caches
 * have synced and the bootstrap objects exist. Thread-safe.
 */
public final class ApiServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);

  static final long BOOTSTRAP_RETRY_MILLIS = 500;

  private final EncryptedStorage storage;
  private final StoreFeed feed;
  private final Compactor compactor;
  private final ResourceRegistry registry;
  private final DefinitionLoop definitions;
  private final TypeCheckLoop typeChecks;
  private final CurrentAuthorizer authorizer;
  private final Callouts callouts;
  private final FrontProxy frontProxy;
  private final AggregationLoop aggregation;
  private final FlowLoop flowLoop;
  private final ServerEndpoints endpoints;
  private final Audit audit;
  private final Authenticators authenticators;
  private final FollowedFiles files;
  private final TlsServer server;
  private final @Nullable HttpsClient kubeletClient;
  private final ConnectRoutes connections;
  private final Thread bootstrapping;
  private volatile @Nullable String bootstrapProblem = "the bootstrap objects are being created";
  private final CountDownLatch ready = new CountDownLatch(1);
  private volatile boolean closed;

  private ApiServer(ApiServerConfiguration configuration, Storage store, Identities identities)
      throws IOException {
    InstantSource clock = InstantSource.system();
    RandomGenerator random = new SecureRandom();
    this.storage = new EncryptedStorage(store, configuration.encryption().first());
    ServiceRanges ranges =
        new ServiceRanges(configuration.services(), resource -> registry().cache(resource));
    ServiceAllocations allocations =
        new ServiceAllocations(storage, ranges, configuration.nodePorts(), clock, random);
    ResourceCatalog catalog = ResourceCatalog.builtin();
    List<StoredResource> resources =
        ResourceRegistry.stored(catalog, Strategies.all(new ServiceStrategy(allocations)));
    this.feed = new StoreFeed(storage, resources.stream().map(StoredResource::cache).toList());
    AccessRules access = new AccessRules(resources, storage);
    ServiceAddresses addresses = new ServiceAddresses(access.named("services"));
    this.callouts = new Callouts(addresses);
    this.frontProxy = new FrontProxy(identities.frontProxy(), addresses);
    BootstrapPolicy policy = BootstrapPolicy.read();
    RbacAuthorizer rbac = access.rbac();
    this.authorizer =
        new CurrentAuthorizer(access.deciders(configuration.authorization().first(), policy, rbac));
    Admission admission = access.admission(authorizer, rbac, this::registry, callouts, clock);
    this.compactor = new Compactor(storage, feed, configuration.store().history());
    this.registry =
        new ResourceRegistry(
            catalog,
            resources,
            new ObjectReader(storage, feed),
            new ObjectWriter(storage, admission, HeapRoom.ofThisProcess(), clock, random),
            new ObjectDeleter(storage, admission, clock));
    this.typeChecks = new TypeCheckLoop(registry, feed);
    this.definitions = new DefinitionLoop(registry, feed, callouts, clock);
    this.aggregation =
        new AggregationLoop(
            registry, ready, frontProxy, new ServiceRecords(registry, clock), UsageRoutes.TYPES);
    Tables tables = new Tables(clock);
    Answers answers = new Answers(tables);
    this.kubeletClient = kubeletClient(configuration.kubelets());
    AccessConfiguration settings = configuration.access();
    this.audit = Audit.start(settings.audit(), clock);
    this.authenticators =
        new Authenticators(settings.authentication(), identities, registry, clock);
    SpecialRoutes special =
        new SpecialRoutes(
            registry,
            answers,
            authorizer,
            rbac,
            new SpecialRoutes.Tokens(authenticators.accounts(), authenticators.tokens()),
            clock);
    this.connections = new ConnectRoutes(registry, admission, authorizer, kubeletClient, random);
    connections.addTo(special.subresources());
    FlowPolicy flows = FlowPolicy.read();
    FlowControl flowControl =
        new FlowControl(
            settings.requestsInFlight(),
            registry.cache("flowschemas.flowcontrol.apiserver.k8s.io"),
            registry.cache("prioritylevelconfigurations.flowcontrol.apiserver.k8s.io"),
            flows);
    FlowObjects flowObjects = new FlowObjects(registry, flows, clock);
    ExtensionAuthentication extensions =
        new ExtensionAuthentication(
            registry, () -> identities.published(settings.authentication()));
    ServiceNetwork network = new ServiceNetwork(registry, allocations, clock);
    Runnable maintenance =
        () -> {
          network.maintain();
          flowObjects.maintain();
          extensions.maintain();
        };
    this.flowLoop = new FlowLoop(flowControl, maintenance);
    RequestMetrics metrics =
        new RequestMetrics()
            .with(flowControl::metrics)
            .with(audit::metrics)
            .with(new CertificateMetrics(registry.cache("nodes"))::text);
    Health health = health();
    InetSocketAddress first = configuration.listen().getFirst();
    String advertised =
        configuration.advertised() == null
            ? IpAddresses.text(first.getAddress())
            : configuration.advertised();
    String address = IpAddresses.withPort(advertised, first.getPort());
    this.files =
        new FollowedFiles(address, clock)
            .with("encryption", configuration.encryption(), storage::use)
            .with(
                "authentication",
                settings.authentication().issuers(),
                authenticators.issued()::replace)
            .with(
                "authorization",
                configuration.authorization(),
                deciders -> authorizer.replace(access.deciders(deciders, policy, rbac)));
    metrics.with(files::metrics);
    String keysUri = configuration.accounts().keysUri();
    PathRoutes paths =
        new PathRoutes(
            health,
            metrics,
            new DiscoveryRoutes(aggregation::catalog, address),
            new OpenApiRoutes(registry::catalog, new RemoteDocuments(aggregation, frontProxy)),
            new TokenDocuments(
                authenticators.accounts(),
                keysUri == null ? "https://" + address + TokenDocuments.KEYS_PATH : keysUri));
    ResourceRoutes routes =
        new ResourceRoutes(registry, special.subresources(), answers, tables, random);
    RequestChain chain =
        new RequestChain(
            new Opening(definitions.served(), settings.requestTimeout()),
            authenticators.authentication(),
            audit,
            authorizer,
            new AccessLog(metrics),
            new Entrance(flowControl, registry),
            new Dispatcher(
                List.of(
                    new AggregatedRoutes(aggregation, frontProxy),
                    new ComponentRoutes(registry, feed::problem, answers, clock),
                    new UsageRoutes(
                        registry, new Kubelets(registry, kubeletClient), answers, clock)),
                paths,
                routes),
            answers);
    this.server =
        TlsServer.builder()
            .listen(configuration.listen().toArray(InetSocketAddress[]::new))
            .identity(identities.server())
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .limits(TransportLimits.DEFAULT.withReading(settings.requestTimeout()))
            .http(chain)
            .start();
    int port = server.addresses().getFirst().getPort();
    Bootstrap.Endpoint endpoint = new Bootstrap.Endpoint(advertised, port);
    Bootstrap bootstrap = new Bootstrap(registry, policy, allocations, network, endpoint);
    this.endpoints = new ServerEndpoints(registry, endpoint, clock);
    this.bootstrapping =
        Thread.ofVirtual()
            .name("bootstrap")
            .unstarted(() ->
                bootstrap(() -> {
                  bootstrap.run();
                  endpoints.start();
                  maintenance.run();
                }));
  }

  /**
   * Starts an API server.
   *
   * @param storage closed when the server is closed
   * @throws IOException if the server cannot listen
   */
  public static ApiServer start(ApiServerConfiguration configuration, Storage storage)
      throws IOException {
    ApiServer server = new ApiServer(configuration, storage, Identities.load(configuration));
    server.feed.start();
    server.compactor.start();
    server.definitions.start();
    server.typeChecks.start();
    server.aggregation.start();
    server.bootstrapping.start();
    server.flowLoop.start();
    server.files.start();
    return server;
  }

  private ResourceRegistry registry() {
    return registry;
  }

  private Health health() {
    return new Health()
        .live("ping", () -> null)
        .ready("etcd", feed::problem)
        .ready("kms-providers", storage::problem)
        .ready("informer-sync", () -> feed.isFilled() ? null : "the caches have not synced yet")
        .ready(
            "poststarthook/crd-informer-synced",
            () -> definitions.isFollowing() ? null : "custom resources are not served yet")
        .ready("poststarthook/bootstrap", () -> bootstrapProblem)
        .ready("shutdown", () -> closed ? "the server is shutting down" : null);
  }

  /** Creates the objects that must exist before the server is ready. */
  private interface Preparation {
    void run() throws InterruptedException;
  }

  private void bootstrap(Preparation bootstrap) {
    try {
      while (!closed) {
        try {
          if (feed.await(0, BOOTSTRAP_RETRY_MILLIS)) {
            bootstrap.run();
            bootstrapProblem = null;
            ready.countDown();
            LOG.info("ready addresses={}", server.addresses());
            return;
          }
        } catch (StorageException | StatusException e) {
          bootstrapProblem = e.getMessage();
          LOG.warn("bootstrap failed, retrying cause={}", e.getMessage());
          Thread.sleep(BOOTSTRAP_RETRY_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the listen addresses, with the ports actually bound. */
  public List<InetSocketAddress> addresses() {
    return server.addresses();
  }

  /** Waits until the server first becomes ready. Returns false on timeout. */
  public boolean awaitReady(Duration atMost) throws InterruptedException {
    return ready.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Completes if the server will never serve because the datastore belongs to kube-apiserver. */
  CompletionStage<ForeignStoreException> refusal() {
    return feed.refusal();
  }

  /** Returns whether the server is ready to serve requests. */
  public boolean isReady() {
    return feed.isFilled()
        && feed.problem() == null
        && bootstrapProblem == null
        && definitions.isFollowing();
  }

  /** Returns the authorizer, for tests that make many authorization checks. */
  Authorizer authorizer() {
    return authorizer;
  }

  /** Returns the failure reason of each readiness check, for logs and tests. */
  public Map<String, String> problems() {
    String store = feed.problem();
    String bootstrap = bootstrapProblem;
    return Map.of(
        "etcd", store == null ? "" : store, "bootstrap", bootstrap == null ? "" : bootstrap);
  }

  @Override
  public void close() {
    closed = true;
    bootstrapping.interrupt();
    endpoints.close();
    flowLoop.close();
    files.close();
    aggregation.close();
    typeChecks.close();
    definitions.close();
    server.close();
    callouts.close();
    frontProxy.close();
    connections.close();
    authenticators.close();
    authorizer.close();
    audit.close();
    compactor.close();
    feed.close();
    storage.close();
    if (kubeletClient != null) {
      kubeletClient.close();
    }
  }

  private static @Nullable HttpsClient kubeletClient(
      ApiServerConfiguration.@Nullable Kubelets kubelets) {
    return kubelets == null
        ? null
        : HttpsClient.create(
            TlsIdentity.load(kubelets.certificate(), kubelets.privateKey(), kubelets.authority()));
  }

  /** Loads the TLS identity that the server uses to connect to the datastore. */
  static TlsIdentity storeIdentity(ApiServerConfiguration.Store store) {
    return TlsIdentity.load(store.certificate(), store.privateKey(), store.authority());
  }
}
