package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.bootstrap.ApiServerEndpointReconciler;
import kontiki.orchestrator.apiserver.bootstrap.ExtensionAuthenticationPublisher;
import kontiki.orchestrator.apiserver.bootstrap.ServiceCidrReconciler;
import kontiki.orchestrator.apiserver.bootstrap.SystemObjectsInitializer;
import kontiki.orchestrator.apiserver.bootstrap.UnreadableObjects;
import kontiki.orchestrator.apiserver.fairness.FlowControlDefaults;
import kontiki.orchestrator.apiserver.fairness.FlowControlDefaultsEnsurer;
import kontiki.orchestrator.apiserver.fairness.FlowControlLoop;
import kontiki.orchestrator.apiserver.health.ApiServerHealthChecks;
import kontiki.orchestrator.apiserver.health.DatastoreReadinessCheck;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargets;
import kontiki.orchestrator.apiserver.reload.ConfigReloaderGroup;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.KubeApiserverDataException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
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
  /** That of kube-apiserver, which a client on an overloaded host needs. */
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(32);

  private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);

  static final long BOOTSTRAP_RETRY_MILLIS = 500;

  private final RegistryComponents core;
  private final HandlerComponents handlers;
  private final FlowControlLoop flowLoop;
  private final ApiServerEndpointReconciler endpoints;
  private final ConfigReloaderGroup configReloader;
  private final MetricsTargets metricsTargets;
  private final TlsServer server;
  private final Thread bootstrapThread;
  private volatile @Nullable String bootstrapProblem = "the bootstrap objects are being created";
  private final CountDownLatch ready = new CountDownLatch(1);
  private volatile boolean closed;

  private ApiServer(
      ApiServerConfiguration configuration,
      Storage store,
      ServerCredentials identities,
      InstantSource clock)
      throws IOException {
    FlowControlDefaults flows = FlowControlDefaults.read();
    this.core = new RegistryComponents(configuration, store, identities, ready, clock);
    this.handlers = new HandlerComponents(configuration, core, identities, flows, clock);
    AuthnAuditLimitSettings settings = configuration.accessControl().access();
    FlowControlDefaultsEnsurer flowObjects =
        new FlowControlDefaultsEnsurer(core.registry, flows, clock);
    ExtensionAuthenticationPublisher extensions =
        new ExtensionAuthenticationPublisher(
            core.registry, () -> identities.extensionAuthData(settings.authentication()));
    ServiceCidrReconciler network =
        new ServiceCidrReconciler(core.registry, core.allocations, clock);
    InetSocketAddress first = configuration.serving().listen().getFirst();
    String advertised =
        configuration.serving().advertised() == null
            ? IpAddresses.text(first.getAddress())
            : configuration.serving().advertised();
    this.metricsTargets = new MetricsTargets(configuration, core.registry, advertised);
    String address = IpAddresses.withPort(advertised, first.getPort());
    this.configReloader =
        core.configReloader(configuration, handlers.authenticators, address, clock);
    Supplier<List<String>> problems =
        () ->
            Stream.concat(configReloader.problems().stream(), identities.reloadFailures()).toList();
    AtomicReference<List<String>> fileProblems = new AtomicReference<>(List.of());
    FlowControlLoop.Maintenance maintenance =
        () -> {
          core.secretHistory.sample();
          fileProblems.set(problems.get());
          UnreadableObjects.skipIfNeededBy(network::maintain);
          UnreadableObjects.skipIfNeededBy(flowObjects::maintain);
          UnreadableObjects.skipIfNeededBy(extensions::maintain);
          UnreadableObjects.skipIfNeededBy(handlers.authenticators.legacyTokens::maintain);
          UnreadableObjects.skipIfNeededBy(() -> metricsTargets.publish(problems.get()));
          UnreadableObjects.skipIfNeededBy(() -> core.bootstrapTokens.encryptStored(core.registry));
          core.decryptionRetrier.retrySome();
        };
    this.flowLoop =
        new FlowControlLoop(
            handlers.flowControl,
            maintenance,
            () -> flowObjects.hasChanges() || !problems.get().equals(fileProblems.get()));
    handlers.metrics.add(configReloader::writeMetrics);
    handlers.metrics.add(out -> handlers.authenticators.oidc.writeMetrics(out, address));
    this.server =
        TlsServer.builder()
            .listen(configuration.serving().listen().toArray(InetSocketAddress[]::new))
            .identity(identities.server())
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .limits(
                TransportLimits.DEFAULT
                    .withHandshake(HANDSHAKE_TIMEOUT)
                    .withReading(settings.requestTimeout()))
            .http(handlers.handlerChain(health(), address, metricsTargets))
            .start();
    int port = server.addresses().getFirst().getPort();
    SystemObjectsInitializer.Endpoint endpoint =
        new SystemObjectsInitializer.Endpoint(IpAddresses.canonical(advertised), port);
    SystemObjectsInitializer bootstrap =
        new SystemObjectsInitializer(
            core.registry, core.policy, core.allocations, network, endpoint);
    this.endpoints = new ApiServerEndpointReconciler(core.registry, endpoint, clock);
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
    return start(configuration, storage, InstantSource.system());
  }

  static ApiServer start(ApiServerConfiguration configuration, Storage storage, InstantSource clock)
      throws IOException {
    ApiServer server =
        new ApiServer(configuration, storage, ServerCredentials.load(configuration), clock);
    server.core.feed.start();
    server.core.compactor.start();
    server.core.crdController.start();
    server.core.typeCheckController.start();
    server.core.aggregation.start();
    if (server.core.eventArchiver != null) {
      server.core.eventArchiver.start();
    }
    server.bootstrapThread.start();
    server.flowLoop.start();
    server.configReloader.start();
    return server;
  }

  /** Also reports the expiry times of the certificates in a PKI directory. */
  void exportCertificates(Path directory) {
    handlers.certificates.includeLocal(directory);
  }

  private ApiServerHealthChecks health() {
    DatastoreReadinessCheck datastore = new DatastoreReadinessCheck(core.storage);
    return new ApiServerHealthChecks()
        .addLivenessCheck("ping", () -> null)
        .addReadinessCheck(
            "etcd", () -> Optional.ofNullable(core.feed.problem()).orElseGet(datastore::problem))
        .addReadinessCheck("kms-providers", core.storage::problem)
        .addReadinessCheck("token-signer", handlers.authenticators.signer::problem)
        .addReadinessCheck(
            "informer-sync", () -> core.feed.hasSynced() ? null : "the caches have not synced yet")
        .addStartupCheck(
            "poststarthook/crd-informer-synced",
            () -> core.crdController.isFollowing() ? null : "custom resources are not served yet")
        .addStartupCheck("poststarthook/bootstrap", () -> bootstrapProblem)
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
          if (core.feed.await(0, BOOTSTRAP_RETRY_MILLIS)) {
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
  CompletionStage<KubeApiserverDataException> foreignStoreDetected() {
    return core.feed.foreignStoreDetected();
  }

  /** Returns the authorizer, for tests that make many authorization checks. */
  Authorizer authorizer() {
    return core.authorizer;
  }

  /** Returns the failure reason of each readiness check, for logs and tests. */
  public Map<String, String> problems() {
    String store = core.feed.problem();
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
    core.aggregation.close();
    core.typeCheckController.close();
    core.crdController.close();
    server.close();
    core.webhookClient.close();
    core.frontProxy.close();
    metricsTargets.close();
    handlers.connections.close();
    handlers.authenticators.close();
    core.authorizer.close();
    handlers.audit.close();
    if (handlers.tracer != null) {
      handlers.tracer.close();
    }
    if (core.eventArchiver != null) {
      core.eventArchiver.close();
    }
    core.compactor.close();
    core.feed.close();
    core.storage.close();
    if (handlers.logSearchClient != null) {
      handlers.logSearchClient.close();
    }
    handlers.kubelets.close();
    core.egress.close();
  }

  /** Loads the TLS identity that the server uses to connect to the datastore. */
  static TlsIdentity storeIdentity(ApiServerConfiguration.Store store) {
    ApiServerConfiguration.StoreTls tls = store.tls();
    if (tls == null) {
      LOG.warn(
          "--etcd-servers uses http://, so datastore traffic is neither encrypted nor"
              + " authenticated");
      return TlsIdentity.ofPem(null, null, null);
    }
    return TlsIdentity.load(tls.certificate(), tls.privateKey(), tls.caFile());
  }
}
