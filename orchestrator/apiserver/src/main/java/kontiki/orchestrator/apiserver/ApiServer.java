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
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.policy.PolicyTypeCheckController;
import kontiki.orchestrator.apiserver.aggregation.AggregatedRoutes;
import kontiki.orchestrator.apiserver.aggregation.AggregationController;
import kontiki.orchestrator.apiserver.aggregation.ApiServiceRegistrar;
import kontiki.orchestrator.apiserver.aggregation.FrontProxy;
import kontiki.orchestrator.apiserver.aggregation.OpenApiDownloader;
import kontiki.orchestrator.apiserver.audit.Auditor;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.BootstrapPolicy;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.authorization.ReloadableAuthorizer;
import kontiki.orchestrator.apiserver.bootstrap.ApiServerEndpointReconciler;
import kontiki.orchestrator.apiserver.bootstrap.ExtensionAuthenticationPublisher;
import kontiki.orchestrator.apiserver.bootstrap.ServiceCidrReconciler;
import kontiki.orchestrator.apiserver.bootstrap.SystemObjectsInitializer;
import kontiki.orchestrator.apiserver.cache.StorageCompactor;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.connect.ConnectRoutes;
import kontiki.orchestrator.apiserver.definitions.CrdController;
import kontiki.orchestrator.apiserver.encryption.EncryptedStorage;
import kontiki.orchestrator.apiserver.fairness.FlowControl;
import kontiki.orchestrator.apiserver.fairness.FlowControlDefaults;
import kontiki.orchestrator.apiserver.fairness.FlowControlDefaultsEnsurer;
import kontiki.orchestrator.apiserver.fairness.FlowControlLoop;
import kontiki.orchestrator.apiserver.health.ApiServerHealthChecks;
import kontiki.orchestrator.apiserver.health.CertificateMetrics;
import kontiki.orchestrator.apiserver.http.AccessLog;
import kontiki.orchestrator.apiserver.http.CacheSyncGate;
import kontiki.orchestrator.apiserver.http.ComponentStatusRoutes;
import kontiki.orchestrator.apiserver.http.DiscoveryRoutes;
import kontiki.orchestrator.apiserver.http.FlowControlFilter;
import kontiki.orchestrator.apiserver.http.HandlerChain;
import kontiki.orchestrator.apiserver.http.NonResourceRoutes;
import kontiki.orchestrator.apiserver.http.OidcDiscoveryRoutes;
import kontiki.orchestrator.apiserver.http.OpenApiRoutes;
import kontiki.orchestrator.apiserver.http.RequestDispatcher;
import kontiki.orchestrator.apiserver.http.RequestMetrics;
import kontiki.orchestrator.apiserver.http.ResourceRoutes;
import kontiki.orchestrator.apiserver.http.ResponseWriter;
import kontiki.orchestrator.apiserver.http.SubresourceRoutes;
import kontiki.orchestrator.apiserver.http.TableConverter;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.outbound.ServiceResolver;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;
import kontiki.orchestrator.apiserver.registry.BuiltinStrategies;
import kontiki.orchestrator.apiserver.registry.HeapGuard;
import kontiki.orchestrator.apiserver.registry.ObjectDeleter;
import kontiki.orchestrator.apiserver.registry.ObjectReader;
import kontiki.orchestrator.apiserver.registry.ObjectWriter;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator;
import kontiki.orchestrator.apiserver.registry.ServiceCidrSource;
import kontiki.orchestrator.apiserver.registry.ServiceStrategy;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.reload.ConfigReloaderGroup;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.ForeignStoreException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
import kontiki.orchestrator.apiserver.usage.ResourceMetricsRoutes;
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
  private final WatchCacheUpdater feed;
  private final StorageCompactor compactor;
  private final ResourceRegistry registry;
  private final CrdController crdController;
  private final PolicyTypeCheckController typeCheckController;
  private final ReloadableAuthorizer authorizer;
  private final WebhookClient webhookClient;
  private final FrontProxy frontProxy;
  private final AggregationController aggregation;
  private final FlowControlLoop flowLoop;
  private final ApiServerEndpointReconciler endpoints;
  private final Auditor audit;
  private final AuthenticatorChain authenticators;
  private final ConfigReloaderGroup configReloader;
  private final TlsServer server;
  private final @Nullable HttpsClient kubeletClient;
  private final ConnectRoutes connections;
  private final Thread bootstrapThread;
  private volatile @Nullable String bootstrapProblem = "the bootstrap objects are being created";
  private final CountDownLatch ready = new CountDownLatch(1);
  private volatile boolean closed;

  private ApiServer(
      ApiServerConfiguration configuration, Storage store, ServerCredentials identities)
      throws IOException {
    InstantSource clock = InstantSource.system();
    RandomGenerator random = new SecureRandom();
    this.storage = new EncryptedStorage(store, configuration.encryption().initial());
    ServiceCidrSource ranges =
        new ServiceCidrSource(configuration.services(), resource -> registry().cache(resource));
    ServiceAllocator allocations =
        new ServiceAllocator(storage, ranges, configuration.nodePorts(), clock, random);
    ResourceCatalog catalog = ResourceCatalog.builtin();
    List<StoredResource> resources =
        ResourceRegistry.stored(catalog, BuiltinStrategies.all(new ServiceStrategy(allocations)));
    this.feed =
        new WatchCacheUpdater(storage, resources.stream().map(StoredResource::cache).toList());
    AccessControlFactory access = new AccessControlFactory(resources, storage);
    ServiceResolver addresses = new ServiceResolver(access.resourceNamed("services"));
    this.webhookClient = new WebhookClient(addresses);
    this.frontProxy = new FrontProxy(identities.frontProxy(), addresses);
    BootstrapPolicy policy = BootstrapPolicy.read();
    RbacAuthorizer rbac = access.rbac();
    this.authorizer =
        new ReloadableAuthorizer(
            access.authorizerChain(configuration.authorization().initial(), policy, rbac));
    AdmissionChain admission =
        access.admission(authorizer, rbac, this::registry, webhookClient, clock);
    this.compactor = new StorageCompactor(storage, feed, configuration.store().historyRetention());
    this.registry =
        new ResourceRegistry(
            catalog,
            resources,
            new ObjectReader(storage, feed),
            new ObjectWriter(storage, admission, HeapGuard.ofThisProcess(), clock, random),
            new ObjectDeleter(storage, admission, clock));
    this.typeCheckController = new PolicyTypeCheckController(registry, feed);
    this.crdController = new CrdController(registry, feed, webhookClient, clock);
    this.aggregation =
        new AggregationController(
            registry,
            ready,
            frontProxy,
            new ApiServiceRegistrar(registry, clock),
            ResourceMetricsRoutes.TYPES);
    TableConverter tables = new TableConverter(clock);
    ResponseWriter responses = new ResponseWriter(tables);
    this.kubeletClient = kubeletClient(configuration.kubelets());
    AccessConfiguration settings = configuration.access();
    this.audit = Auditor.start(settings.audit(), clock);
    this.authenticators =
        new AuthenticatorChain(settings.authentication(), identities, registry, clock);
    SubresourceRoutes special =
        new SubresourceRoutes(
            registry,
            responses,
            authorizer,
            rbac,
            new SubresourceRoutes.TokenServices(
                authenticators.serviceAccounts(), authenticators.tokens()),
            clock);
    this.connections = new ConnectRoutes(registry, admission, authorizer, kubeletClient, random);
    connections.addTo(special.subresources());
    FlowControlDefaults flows = FlowControlDefaults.read();
    FlowControl flowControl =
        new FlowControl(
            settings.requestsInFlight(),
            registry.cache("flowschemas.flowcontrol.apiserver.k8s.io"),
            registry.cache("prioritylevelconfigurations.flowcontrol.apiserver.k8s.io"),
            flows);
    FlowControlDefaultsEnsurer flowObjects = new FlowControlDefaultsEnsurer(registry, flows, clock);
    ExtensionAuthenticationPublisher extensions =
        new ExtensionAuthenticationPublisher(
            registry, () -> identities.extensionAuthData(settings.authentication()));
    ServiceCidrReconciler network = new ServiceCidrReconciler(registry, allocations, clock);
    Runnable maintenance =
        () -> {
          network.maintain();
          flowObjects.maintain();
          extensions.maintain();
        };
    this.flowLoop = new FlowControlLoop(flowControl, maintenance);
    RequestMetrics metrics =
        new RequestMetrics()
            .with(flowControl::writeMetrics)
            .with(audit::writeMetrics)
            .with(new CertificateMetrics(registry.cache("nodes"))::write);
    ApiServerHealthChecks health = health();
    InetSocketAddress first = configuration.listen().getFirst();
    String advertised =
        configuration.advertised() == null
            ? IpAddresses.text(first.getAddress())
            : configuration.advertised();
    String address = IpAddresses.withPort(advertised, first.getPort());
    this.configReloader =
        new ConfigReloaderGroup(address, clock)
            .with("encryption", configuration.encryption(), storage::use)
            .with(
                "authentication",
                settings.authentication().issuers(),
                authenticators.oidc()::replace)
            .with(
                "authorization",
                configuration.authorization(),
                authorizers ->
                    authorizer.replace(access.authorizerChain(authorizers, policy, rbac)));
    metrics.with(configReloader::writeMetrics);
    String keysUri = configuration.accounts().jwksUri();
    NonResourceRoutes paths =
        new NonResourceRoutes(
            health,
            metrics,
            new DiscoveryRoutes(aggregation::catalog, address),
            new OpenApiRoutes(registry::catalog, new OpenApiDownloader(aggregation, frontProxy)),
            new OidcDiscoveryRoutes(
                authenticators.serviceAccounts(),
                keysUri == null ? "https://" + address + OidcDiscoveryRoutes.KEYS_PATH : keysUri));
    ResourceRoutes routes =
        new ResourceRoutes(registry, special.subresources(), responses, tables, random);
    HandlerChain chain =
        new HandlerChain(
            new CacheSyncGate(crdController.served(), settings.requestTimeout()),
            authenticators.authentication(),
            audit,
            authorizer,
            new AccessLog(metrics),
            new FlowControlFilter(flowControl, registry),
            new RequestDispatcher(
                List.of(
                    new AggregatedRoutes(aggregation, frontProxy),
                    new ComponentStatusRoutes(registry, feed::problem, responses, clock),
                    new ResourceMetricsRoutes(
                        registry, new KubeletConnector(registry, kubeletClient), responses, clock)),
                paths,
                routes),
            responses);
    this.server =
        TlsServer.builder()
            .listen(configuration.listen().toArray(InetSocketAddress[]::new))
            .identity(identities.server())
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .limits(TransportLimits.DEFAULT.withReading(settings.requestTimeout()))
            .http(chain)
            .start();
    int port = server.addresses().getFirst().getPort();
    SystemObjectsInitializer.Endpoint endpoint =
        new SystemObjectsInitializer.Endpoint(advertised, port);
    SystemObjectsInitializer bootstrap =
        new SystemObjectsInitializer(registry, policy, allocations, network, endpoint);
    this.endpoints = new ApiServerEndpointReconciler(registry, endpoint, clock);
    this.bootstrapThread =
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
    ApiServer server = new ApiServer(configuration, storage, ServerCredentials.load(configuration));
    server.feed.start();
    server.compactor.start();
    server.crdController.start();
    server.typeCheckController.start();
    server.aggregation.start();
    server.bootstrapThread.start();
    server.flowLoop.start();
    server.configReloader.start();
    return server;
  }

  private ResourceRegistry registry() {
    return registry;
  }

  private ApiServerHealthChecks health() {
    return new ApiServerHealthChecks()
        .addLivenessCheck("ping", () -> null)
        .addReadinessCheck("etcd", feed::problem)
        .addReadinessCheck("kms-providers", storage::problem)
        .addReadinessCheck(
            "informer-sync", () -> feed.hasSynced() ? null : "the caches have not synced yet")
        .addReadinessCheck(
            "poststarthook/crd-informer-synced",
            () -> crdController.isFollowing() ? null : "custom resources are not served yet")
        .addReadinessCheck("poststarthook/bootstrap", () -> bootstrapProblem)
        .addReadinessCheck("shutdown", () -> closed ? "the server is shutting down" : null);
  }

  /** Creates the objects that must exist before the server is ready. */
  private interface BootstrapTask {
    void run() throws InterruptedException;
  }

  private void bootstrap(BootstrapTask bootstrap) {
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
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    return ready.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Completes if the server will never serve because the datastore belongs to kube-apiserver. */
  CompletionStage<ForeignStoreException> foreignStoreDetected() {
    return feed.foreignStoreDetected();
  }

  /** Returns whether the server is ready to serve requests. */
  public boolean isReady() {
    return feed.hasSynced()
        && feed.problem() == null
        && bootstrapProblem == null
        && crdController.isFollowing();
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
    bootstrapThread.interrupt();
    endpoints.close();
    flowLoop.close();
    configReloader.close();
    aggregation.close();
    typeCheckController.close();
    crdController.close();
    server.close();
    webhookClient.close();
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
            TlsIdentity.load(kubelets.certificate(), kubelets.privateKey(), kubelets.caFile()));
  }

  /** Loads the TLS identity that the server uses to connect to the datastore. */
  static TlsIdentity storeIdentity(ApiServerConfiguration.Store store) {
    return TlsIdentity.load(store.certificate(), store.privateKey(), store.caFile());
  }
}
