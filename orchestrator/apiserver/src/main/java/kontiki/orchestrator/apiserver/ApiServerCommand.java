package kontiki.orchestrator.apiserver;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import kontiki.base.text.GoDurationParser;
import kontiki.base.time.Poller;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.options.AdmissionOptions;
import kontiki.orchestrator.apiserver.options.AggregatorClientCertOptions;
import kontiki.orchestrator.apiserver.options.ApiServerEtcdOptions;
import kontiki.orchestrator.apiserver.options.ApiServerFlagParser;
import kontiki.orchestrator.apiserver.options.AuditOptions;
import kontiki.orchestrator.apiserver.options.AuthenticationOptions;
import kontiki.orchestrator.apiserver.options.AuthorizationOptions;
import kontiki.orchestrator.apiserver.options.EgressOptions;
import kontiki.orchestrator.apiserver.options.EncryptionOptions;
import kontiki.orchestrator.apiserver.options.EventArchiveOptions;
import kontiki.orchestrator.apiserver.options.KubeletClientOptions;
import kontiki.orchestrator.apiserver.options.MetricsTargetOptions;
import kontiki.orchestrator.apiserver.options.RuntimeConfigOptions;
import kontiki.orchestrator.apiserver.options.ServiceAccountOptions;
import kontiki.orchestrator.apiserver.options.ServingOptions;
import kontiki.orchestrator.apiserver.options.TracingOptions;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator.PortRange;
import kontiki.orchestrator.apiserver.registry.ServiceCidr;
import kontiki.orchestrator.apiserver.storage.EtcdStorage;
import kontiki.orchestrator.apiserver.storage.KubeApiserverDataException;
import kontiki.orchestrator.apiserver.tracing.TracingSettings;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kontiki apiserver}: serves the Kubernetes API, with the flags of kube-apiserver. */
@Command(
    name = "apiserver",
    mixinStandardHelpOptions = true,
    description = "Serves the Kubernetes API over mutual TLS, backed by any etcd v3 datastore.",
    footerHeading = "%nExample:%n",
    footer = {
      "  kontiki apiserver --etcd-servers https://127.0.0.1:2379 \\",
      "    --etcd-cafile pki/store-client/ca.crt \\",
      "    --etcd-certfile pki/store-client/apiserver.crt \\",
      "    --etcd-keyfile pki/store-client/apiserver.key \\",
      "    --tls-cert-file pki/apiserver/apiserver.crt \\",
      "    --tls-private-key-file pki/apiserver/apiserver.key \\",
      "    --client-ca-file pki/apiserver/ca.crt \\",
      "    --node-client-ca-file pki/apiserver-node/ca.crt \\",
      "    --service-account-key-file pki/service-account.pub \\",
      "    --service-account-signing-key-file pki/service-account.key"
    })
public final class ApiServerCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(ApiServerCommand.class);

  /** After this timeout the server listens, live but not ready until the datastore connects. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration CONNECT_RETRY_INTERVAL = Duration.ofMillis(50);

  /** The concurrency limit when the flags set none. */
  private static final int MAX_CONCURRENCY = 1_000_000;

  @Spec private @Nullable CommandSpec spec;
  @Mixin private ApiServerEtcdOptions store = new ApiServerEtcdOptions();
  @Mixin private EncryptionOptions encryption = new EncryptionOptions();
  @Mixin private ServingOptions serving = new ServingOptions();
  @Mixin private ServiceAccountOptions accounts = new ServiceAccountOptions();
  @Mixin private KubeletClientOptions kubelets = new KubeletClientOptions();
  @Mixin private AuthenticationOptions authentication = new AuthenticationOptions();
  @Mixin private AuthorizationOptions authorization = new AuthorizationOptions();
  @Mixin private AdmissionOptions admission = new AdmissionOptions();
  @Mixin private RuntimeConfigOptions runtimeConfig = new RuntimeConfigOptions();
  @Mixin private EventArchiveOptions eventArchive = new EventArchiveOptions();
  @Mixin private TracingOptions tracing = new TracingOptions();
  @Mixin private EgressOptions egress = new EgressOptions();
  @Mixin private AuditOptions audit = new AuditOptions();
  @Mixin private AggregatorClientCertOptions frontProxy = new AggregatorClientCertOptions();
  @Mixin private MetricsTargetOptions metricsTargets = new MetricsTargetOptions();

  @Option(
      names = "--service-cluster-ip-range",
      paramLabel = "CIDR",
      defaultValue = "10.96.0.0/16",
      description =
          "CIDR for service cluster IPs. For dual-stack, give one IPv4 and one IPv6 CIDR,"
              + " comma-separated. Default: ${DEFAULT-VALUE}.")
  private String serviceCidrs = "";

  @Option(
      names = "--service-node-port-range",
      paramLabel = "FROM-TO",
      defaultValue = "30000-32767",
      description = "Port range for NodePort services. Default: ${DEFAULT-VALUE}.")
  private String nodePortRange = "";

  @Option(
      names = "--max-requests-inflight",
      paramLabel = "N",
      defaultValue = "400",
      description =
          "Added to --max-mutating-requests-inflight to give the total concurrency limit, which the"
              + " priority levels share. A total of 0 means no limit. Default: ${DEFAULT-VALUE}.")
  private int maxRequestsInflight;

  @Option(
      names = "--max-mutating-requests-inflight",
      paramLabel = "N",
      defaultValue = "200",
      description = "See --max-requests-inflight. Default: ${DEFAULT-VALUE}.")
  private int maxMutatingRequestsInflight;

  @Option(
      names = "--request-timeout",
      paramLabel = "DURATION",
      defaultValue = "1m",
      description =
          "How long a client may take to send a request or to read part of a response. Default:"
              + " ${DEFAULT-VALUE}.")
  private String requestTimeout = "";

  @Option(
      names = "--certificate-metrics-dir",
      paramLabel = "DIR",
      description =
          "A directory of 'kontiki pki'. The expiry times of its certificates are exported as"
              + " metrics, in addition to those that nodes report.")
  private @Nullable Path certificateDirectory;

  /**
   * Resets the connect backoff, which would otherwise grow with each refused connection while the
   * datastore starts.
   */
  private static boolean awaitConnection(ManagedChannel channel, Duration timeout)
      throws InterruptedException {
    var poller = new Poller(timeout, CONNECT_RETRY_INTERVAL);
    while (channel.getState(true) != ConnectivityState.READY) {
      if (!poller.pause()) {
        return false;
      }

      channel.resetConnectBackoff();
    }
    return true;
  }

  /** Starts a server even if the datastore is down. The server then waits for it indefinitely. */
  static ApiServer start(ApiServerConfiguration configuration, Duration connectTimeout)
      throws IOException, InterruptedException {
    ApiServerConfiguration.Store store = configuration.store();
    TlsIdentity identity = ApiServer.storeIdentity(store);
    ManagedChannel channel = GrpcChannels.open(store.endpoints(), identity);
    if (!awaitConnection(channel, connectTimeout)) {
      ApiServerConfiguration.StoreTls tls = store.tls();
      LOG.warn(
          "waiting for the datastore: check that it is running at {}{}",
          store.endpoints(),
          tls == null ? "" : " and trusts " + tls.certificate());
    }
    EtcdStorage storage = new EtcdStorage(channel, store.endpoints(), identity);
    try {
      return ApiServer.start(configuration, storage);
    } catch (IOException | RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ApiServer server = start(configuration(), CONNECT_TIMEOUT);
    if (certificateDirectory != null) {
      server.exportCertificates(certificateDirectory);
    }
    CompletableFuture<Optional<KubeApiserverDataException>> stopped = new CompletableFuture<>();
    var _ =
        server
            .foreignStoreDetected()
            .thenAccept(foreignStore -> stopped.complete(Optional.of(foreignStore)));
    Runtime.getRuntime()
        .addShutdownHook(
            Thread.ofPlatform()
                .name("stop")
                .unstarted(() -> {
                  server.close();
                  stopped.complete(Optional.empty());
                }));
    Optional<KubeApiserverDataException> foreignStore = stopped.join();
    if (foreignStore.isPresent()) {
      throw foreignStore.get();
    }
    return 0;
  }

  /** Converts the flags to a configuration. An invalid flag is reported in a one-line error. */
  ApiServerConfiguration configuration() {
    int concurrencyLimit = concurrencyLimit();
    List<Path> clientCaFiles = serving.clientCaFiles();
    AuthenticationSettings settings = authentication.settings();
    List<ServiceCidr> services =
        ApiServerFlagParser.parseOrFail(
            "--service-cluster-ip-range", serviceCidrs, ServiceCidr::parseAll);
    TracingSettings traces = tracing.settings();
    return new ApiServerConfiguration(
        store.store(),
        encryption.settings(),
        new ApiServerConfiguration.Serving(
            serving.listenAddresses(),
            serving.advertiseAddress(services.getFirst()),
            serving.tls(),
            clientCaFiles,
            serving.nodeCaFiles()),
        new ApiServerConfiguration.AccessControl(
            accounts.accounts(),
            authorization.authorizers(),
            new AuthnAuditLimitSettings(
                concurrencyLimit, requestTimeout(), settings, audit.audit())),
        new ApiServerConfiguration.ServiceRanges(services, nodePortRange()),
        new ApiServerConfiguration.Outbound(
            kubelets.kubelets(clientCaFiles.getFirst()),
            frontProxy.configuration(settings.proxy(), clientCaFiles.getFirst()),
            egress.open(traces)),
        admission.settings(),
        runtimeConfig.served(),
        new ApiServerConfiguration.Diagnostics(
            eventArchive.settings(), metricsTargets.settings(), traces, spec));
  }

  /** Checks the limits and ranges without starting anything, or throws IllegalArgumentException. */
  public void checkLimits() {
    var _ = concurrencyLimit();
    var _ = nodePortRange();
    var _ = requestTimeout();
    var _ = eventArchive.settings();
  }

  private PortRange nodePortRange() {
    return ApiServerFlagParser.parseOrFail(
        "--service-node-port-range", nodePortRange, PortRange::parse);
  }

  private Duration requestTimeout() {
    return GoDurationParser.parseUnsigned("--request-timeout", requestTimeout);
  }

  private int concurrencyLimit() {
    if (maxRequestsInflight < 0 || maxMutatingRequestsInflight < 0) {
      throw new IllegalArgumentException(
          "--max-requests-inflight and --max-mutating-requests-inflight: must not be negative");
    }
    long total = (long) maxRequestsInflight + maxMutatingRequestsInflight;
    return total == 0 ? MAX_CONCURRENCY : (int) Math.min(total, MAX_CONCURRENCY);
  }
}
