package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.random.RandomGenerator;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.policy.PolicyTypeCheckController;
import kontiki.orchestrator.apiserver.admission.webhook.AdmissionWebhookMetrics;
import kontiki.orchestrator.apiserver.aggregation.AggregationController;
import kontiki.orchestrator.apiserver.aggregation.ApiServiceRegistrar;
import kontiki.orchestrator.apiserver.aggregation.FrontProxy;
import kontiki.orchestrator.apiserver.authentication.BootstrapTokenEncryption;
import kontiki.orchestrator.apiserver.authorization.BootstrapPolicy;
import kontiki.orchestrator.apiserver.authorization.RbacAuthorizer;
import kontiki.orchestrator.apiserver.authorization.ReloadableAuthorizer;
import kontiki.orchestrator.apiserver.cache.DecryptionRetrier;
import kontiki.orchestrator.apiserver.cache.StorageCompactor;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.definitions.CrdController;
import kontiki.orchestrator.apiserver.egress.EgressSelector;
import kontiki.orchestrator.apiserver.encryption.EncryptedStorage;
import kontiki.orchestrator.apiserver.events.EventArchiveSettings;
import kontiki.orchestrator.apiserver.events.EventArchiver;
import kontiki.orchestrator.apiserver.limits.MemoryBudget;
import kontiki.orchestrator.apiserver.limits.NamespaceLimitSource;
import kontiki.orchestrator.apiserver.limits.NamespaceLimiter;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Capacity;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.limits.ResponseMemoryBudget;
import kontiki.orchestrator.apiserver.outbound.ServiceResolver;
import kontiki.orchestrator.apiserver.outbound.WebhookClient;
import kontiki.orchestrator.apiserver.registry.BuiltinStrategies;
import kontiki.orchestrator.apiserver.registry.HistoryScope;
import kontiki.orchestrator.apiserver.registry.ObjectCountMetrics;
import kontiki.orchestrator.apiserver.registry.ObjectDeleter;
import kontiki.orchestrator.apiserver.registry.ObjectReader;
import kontiki.orchestrator.apiserver.registry.ObjectWriter;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.SecretHistoryWindow;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator;
import kontiki.orchestrator.apiserver.registry.ServiceCidrSource;
import kontiki.orchestrator.apiserver.registry.ServiceStrategy;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.reload.ConfigReloaderGroup;
import kontiki.orchestrator.apiserver.storage.MeasuredStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.usage.ResourceMetricsRoutes;
import kontiki.pki.ca.SecretCipher;
import org.jspecify.annotations.Nullable;

/**
 * Creates the parts of an API server behind its HTTP handlers: storage, watch caches,
 * authorization, admission, the registry and the controllers that extend it. {@link ApiServer}
 * starts and closes them.
 */
final class RegistryComponents {
  final EncryptedStorage storage;
  final ServiceAllocator allocations;
  final WatchCacheUpdater feed;
  final DecryptionRetrier decryptionRetrier;
  final WebhookClient webhookClient;
  final FrontProxy frontProxy;
  final EgressSelector egress;
  final BootstrapPolicy policy;
  final RbacAuthorizer rbac;
  final ReloadableAuthorizer authorizer;
  final AdmissionChain admission;
  final StorageCompactor compactor;
  final SecretHistoryWindow secretHistory;
  final BootstrapTokenEncryption bootstrapTokens;
  final RequestMemoryBudget requestMemory;
  final ResponseMemoryBudget responseMemory;
  final ResourceRegistry registry;
  final PolicyTypeCheckController typeCheckController;
  final CrdController crdController;
  final AggregationController aggregation;
  final @Nullable EventArchiver eventArchiver;
  private final AccessControlFactory access;
  private final AdmissionChainFactory admissionFactory;
  private final NamespaceLimiter limiter;
  private final MeasuredStorage measuredStorage;
  private final AdmissionWebhookMetrics webhookMetrics = new AdmissionWebhookMetrics();

  /** Creates the components. API aggregation waits until {@code ready} is counted down. */
  RegistryComponents(
      ApiServerConfiguration configuration,
      Storage store,
      ServerCredentials identities,
      CountDownLatch ready,
      InstantSource clock)
      throws IOException {
    RandomGenerator random = new SecureRandom();
    this.measuredStorage = new MeasuredStorage(store);
    this.storage = new EncryptedStorage(measuredStorage, configuration.encryption().initial());
    ServiceCidrSource ranges =
        new ServiceCidrSource(
            configuration.ranges().services(), resource -> registry().cache(resource));
    this.allocations =
        new ServiceAllocator(storage, ranges, configuration.ranges().nodePorts(), clock, random);
    ResourceCatalog catalog = ResourceCatalog.builtin();
    this.bootstrapTokens =
        new BootstrapTokenEncryption(
            identities
                .cipher(SecretCipher.BOOTSTRAP_TOKENS)
                .filter(_ ->
                    configuration.accessControl().access().authentication().bootstrapTokens()));
    List<StoredResource> resources =
        ResourceRegistry.stored(
            catalog, BuiltinStrategies.all(new ServiceStrategy(allocations), bootstrapTokens));
    this.feed =
        new WatchCacheUpdater(storage, resources.stream().map(StoredResource::cache).toList());
    this.decryptionRetrier = new DecryptionRetrier(storage, feed);
    this.access = new AccessControlFactory(resources, storage, this::registry);
    ServiceResolver addresses = new ServiceResolver(access.resourceNamed("services"));
    this.egress = configuration.outbound().egress();
    this.webhookClient = new WebhookClient(addresses, egress);
    this.frontProxy = new FrontProxy(identities.frontProxy(), addresses, egress.cluster());
    this.policy =
        configuration.accessControl().accounts().signingKey() == null
                && configuration.accessControl().accounts().signingEndpoint() == null
            ? BootstrapPolicy.readWithoutTokens()
            : BootstrapPolicy.read();
    this.rbac = access.rbac();
    this.authorizer =
        new ReloadableAuthorizer(
            access.authorizerChain(
                configuration.accessControl().authorization().initial(),
                policy,
                rbac,
                egress.controlPlane()));
    this.admissionFactory =
        new AdmissionChainFactory(access, configuration.admission(), webhookMetrics);
    this.admission =
        admissionFactory.create(authorizer, rbac, this::registry, webhookClient, clock);
    // Not measured, because its reads of compacted revisions are not failed requests.
    this.compactor = new StorageCompactor(store, feed, configuration.store().historyRetention());
    long heapBytes = Runtime.getRuntime().maxMemory();
    NamespaceLimitSource limits =
        new NamespaceLimitSource(
            access.resourceNamed("namespaces").cache(),
            access.resourceNamed("resourcequotas").cache(),
            () -> new Capacity(heapBytes, compactor.quotaBytes()),
            configuration.admission().plugins());
    MemoryBudget memory = new MemoryBudget(heapBytes);
    this.limiter = new NamespaceLimiter(limits, feed, memory, clock);
    this.requestMemory = new RequestMemoryBudget(memory);
    this.responseMemory = new ResponseMemoryBudget(memory, feed::obsoleteBytes);
    this.secretHistory = new SecretHistoryWindow(feed::revision, clock);
    this.registry =
        new ResourceRegistry(
            configuration.served(),
            resources,
            new ObjectReader(
                storage,
                feed,
                new HistoryScope.Sources(
                    access.resourceNamed("namespaces").cache(), secretHistory, authorizer)),
            new ObjectWriter(storage, admission, requestMemory, limiter, clock, random),
            new ObjectDeleter(storage, admission, requestMemory, limiter, clock));
    EventArchiveSettings archive = configuration.diagnostics().eventArchive();
    this.eventArchiver =
        archive == null ? null : new EventArchiver(archive, registry, feed, storage);
    this.typeCheckController = new PolicyTypeCheckController(registry, feed);
    this.crdController = new CrdController(registry, feed, webhookClient, clock);
    this.aggregation =
        new AggregationController(
            registry,
            ready,
            frontProxy,
            new ApiServiceRegistrar(registry, clock),
            ResourceMetricsRoutes.TYPES);
  }

  void writeMetrics(MetricsWriter out) {
    measuredStorage.removeMetrics(aggregation.deletedResources());
    measuredStorage.writeMetrics(out);
    compactor.writeMetrics(out);
    limiter.writeMetrics(out);
    new ObjectCountMetrics(registry).write(out);
    webhookMetrics.write(out);
    webhookClient.writeMetrics(out);
    typeCheckController.writeMetrics(out);
    crdController.writeMetrics(out);
    aggregation.writeMetrics(out);
    if (eventArchiver != null) {
      eventArchiver.writeMetrics(out);
    }
  }

  private ResourceRegistry registry() {
    return registry;
  }

  /** Returns the reloader of the configuration files that can change at runtime. */
  ConfigReloaderGroup configReloader(
      ApiServerConfiguration configuration,
      AuthenticatorChain authenticators,
      String address,
      InstantSource clock) {
    return new ConfigReloaderGroup(address, clock)
        .with(
            "encryption",
            configuration.encryption(),
            settings -> {
              storage.use(settings);
              decryptionRetrier.retryAll();
            })
        .with(
            "manifest_admission",
            configuration.admission().configuration().manifests(),
            admissionFactory::useManifests)
        .with(
            "authentication",
            configuration.accessControl().access().authentication().issuers(),
            authenticators.oidc::replace)
        .with(
            "authorization",
            configuration.accessControl().authorization(),
            authorizers ->
                authorizer.replace(
                    access.authorizerChain(authorizers, policy, rbac, egress.controlPlane())));
  }
}
