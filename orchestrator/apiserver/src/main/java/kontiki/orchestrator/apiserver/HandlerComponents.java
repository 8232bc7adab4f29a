package kontiki.orchestrator.apiserver;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import kontiki.base.metrics.BuildInfoMetrics;
import kontiki.base.metrics.JvmProcessMetrics;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.base.zpages.ZPages;
import kontiki.orchestrator.apiserver.aggregation.AggregatedRoutes;
import kontiki.orchestrator.apiserver.aggregation.OpenApiDownloader;
import kontiki.orchestrator.apiserver.audit.Auditor;
import kontiki.orchestrator.apiserver.connect.ConnectRoutes;
import kontiki.orchestrator.apiserver.fairness.FlowControl;
import kontiki.orchestrator.apiserver.fairness.FlowControlDefaults;
import kontiki.orchestrator.apiserver.health.ApiServerHealthChecks;
import kontiki.orchestrator.apiserver.health.BackupMetrics;
import kontiki.orchestrator.apiserver.health.CertificateMetrics;
import kontiki.orchestrator.apiserver.health.ControlPlaneStatusRoutes;
import kontiki.orchestrator.apiserver.health.ServerVersion;
import kontiki.orchestrator.apiserver.health.UnreadableObjectReport;
import kontiki.orchestrator.apiserver.http.ApiServerAccessLog;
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
import kontiki.orchestrator.apiserver.logs.EventSearchRoute;
import kontiki.orchestrator.apiserver.logs.LogSearchRoute;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargets;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.storage.DatastoreEndpointProbe;
import kontiki.orchestrator.apiserver.storage.DatastoreMemberReader;
import kontiki.orchestrator.apiserver.tracing.RequestTracer;
import kontiki.orchestrator.apiserver.tracing.TracingSettings;
import kontiki.orchestrator.apiserver.usage.DeletedVolumeRoutes;
import kontiki.orchestrator.apiserver.usage.ResourceMetricsRoutes;
import kontiki.orchestrator.apiserver.usage.UsageHistoryRoutes;
import kontiki.orchestrator.apiserver.usage.VolumeUsageRoutes;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Creates the HTTP side of an API server: authentication, audit, flow control, the routes and the
 * handler chain. {@link ApiServer} closes them.
 */
final class HandlerComponents {
  final Auditor audit;
  final @Nullable RequestTracer tracer;
  final AuthenticatorChain authenticators;
  final KubeletConnector kubelets;
  final @Nullable HttpsClient logSearchClient;
  final ConnectRoutes connections;
  final FlowControl flowControl;
  final MetricsRegistry metrics;
  final CertificateMetrics certificates;
  private final RequestMetrics requests;

  private final ApiServerConfiguration configuration;
  private final RegistryComponents core;
  private final InstantSource clock;
  private final ResponseWriter responses;
  private final ResourceRoutes routes;

  HandlerComponents(
      ApiServerConfiguration configuration,
      RegistryComponents core,
      ServerCredentials identities,
      FlowControlDefaults flows,
      InstantSource clock)
      throws IOException {
    this.configuration = configuration;
    this.core = core;
    this.clock = clock;
    RandomGenerator random = new SecureRandom();
    ResourceRegistry registry = core.registry;
    TableConverter tables = new TableConverter(clock);
    this.responses = new ResponseWriter(tables);
    ApiServerConfiguration.Kubelets kubeletTls = configuration.outbound().kubelets();
    this.kubelets =
        new KubeletConnector(
            core.registry,
            kubeletClient(kubeletTls, HttpsClient::create),
            kubeletTls == null ? null : kubeletTls.kubeadm(),
            core.egress.cluster());
    this.logSearchClient =
        kubeletClient(configuration.outbound().kubelets(), HttpsClient::createHttp1);
    AuthnAuditLimitSettings settings = configuration.accessControl().access();
    TracingSettings tracing = configuration.diagnostics().tracing();
    this.tracer = tracing == null ? null : new RequestTracer(tracing, clock, random);
    this.audit = Auditor.start(settings.audit(), core.egress.controlPlane(), clock);
    this.authenticators =
        new AuthenticatorChain(settings.authentication(), identities, core, clock);
    SubresourceRoutes special =
        new SubresourceRoutes(
            registry,
            responses,
            core.authorizer,
            core.rbac,
            new SubresourceRoutes.TokenServices(
                authenticators.serviceAccounts, authenticators.tokens),
            clock);
    this.connections =
        new ConnectRoutes(registry, core.admission, core.authorizer, kubelets, random);
    connections.addTo(special.subresources());
    this.flowControl =
        new FlowControl(
            settings.requestsInFlight(),
            registry.cache("flowschemas.flowcontrol.apiserver.k8s.io"),
            registry.cache("prioritylevelconfigurations.flowcontrol.apiserver.k8s.io"),
            flows);
    this.requests = new RequestMetrics(core.aggregation::catalog, clock);
    this.certificates = new CertificateMetrics(registry.cache("nodes"));
    this.metrics =
        new MetricsRegistry()
            .add(JvmProcessMetrics::write)
            .add(JvmProcessMetrics::writeAllocatedBytes)
            .add(out -> BuildInfoMetrics.write(out, ServerVersion.GIT_VERSION))
            .add(_ -> requests.removeIf(core.aggregation.deletedResources()))
            .add(requests::write)
            .add(core::writeMetrics)
            .add(flowControl::writeMetrics)
            .add(audit::writeMetrics)
            .add(
                new BackupMetrics(
                        registry.cache("configmaps"), registry.cache("persistentvolumeclaims"))
                    ::write)
            .add(certificates::write);
    this.routes =
        new ResourceRoutes(
            registry, special.subresources(), responses, tables, random, core.authorizer);
  }

  /** Returns the handler of all requests to the server at the given host and port. */
  HandlerChain handlerChain(
      ApiServerHealthChecks health, String address, MetricsTargets metricsTargets) {
    ResourceRegistry registry = core.registry;
    List<URI> datastoreEndpoints = configuration.store().endpoints();
    String keysUri = configuration.accessControl().accounts().jwksUri();
    NonResourceRoutes paths =
        new NonResourceRoutes(
            health,
            metrics,
            new ZPages(
                "kube-apiserver",
                configuration.diagnostics().command(),
                "/healthz",
                "/livez",
                "/metrics",
                "/readyz",
                "/version"),
            new DiscoveryRoutes(core.aggregation::catalog, address),
            new OpenApiRoutes(
                registry::catalog, new OpenApiDownloader(core.aggregation, core.frontProxy)),
            new OidcDiscoveryRoutes(
                authenticators.serviceAccounts.issuer(),
                authenticators.signer,
                keysUri == null ? "https://" + address + OidcDiscoveryRoutes.KEYS_PATH : keysUri));
    return new HandlerChain(
        new CacheSyncGate(
            core.crdController.served(), configuration.accessControl().access().requestTimeout()),
        authenticators.authentication,
        audit,
        tracer,
        core.authorizer,
        new ApiServerAccessLog(requests),
        new FlowControlFilter(flowControl, registry),
        core.requestMemory,
        core.responseMemory,
        new RequestDispatcher(
            List.of(
                metricsTargets.routes(kubelets, paths),
                metricsTargets.podFacts(registry, kubelets),
                new ControlPlaneStatusRoutes(
                    new DatastoreMemberReader(datastoreEndpoints, this::openDatastore),
                    certificates,
                    new UnreadableObjectReport(registry)),
                new UsageHistoryRoutes(registry, kubelets),
                new DeletedVolumeRoutes(registry, kubelets),
                new VolumeUsageRoutes(registry, kubelets),
                new LogSearchRoute(
                    registry,
                    core.authorizer,
                    new KubeletConnector(registry, logSearchClient, null, core.egress.cluster()),
                    clock),
                new EventSearchRoute(core.eventArchiver, registry, core.authorizer),
                new AggregatedRoutes(
                    core.aggregation,
                    core.frontProxy,
                    configuration.accessControl().access().authentication()),
                new ComponentStatusRoutes(
                    registry,
                    core.feed::problem,
                    new DatastoreEndpointProbe(datastoreEndpoints, this::openDatastore),
                    responses,
                    clock),
                new ResourceMetricsRoutes(registry, kubelets, responses, clock)),
            paths,
            routes),
        responses);
  }

  private ManagedChannel openDatastore(URI endpoint) {
    return GrpcChannels.open(List.of(endpoint), ApiServer.storeIdentity(configuration.store()));
  }

  private @Nullable HttpsClient kubeletClient(
      ApiServerConfiguration.@Nullable Kubelets kubelets,
      Function<TlsIdentity, HttpsClient> factory) {
    return kubelets == null
        ? null
        : factory
            .apply(
                TlsIdentity.load(kubelets.certificate(), kubelets.privateKey(), kubelets.caFile()))
            .via(core.egress.cluster());
  }
}
