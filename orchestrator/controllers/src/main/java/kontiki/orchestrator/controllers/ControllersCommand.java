package kontiki.orchestrator.controllers;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.LeaderTerm;
import kontiki.orchestrator.component.ComponentMetrics;
import kontiki.orchestrator.component.DurationFlag;
import kontiki.orchestrator.component.ElectedProcess;
import kontiki.orchestrator.component.Health;
import kontiki.orchestrator.component.HealthFlags;
import kontiki.orchestrator.component.LeaderElectionFlags;
import kontiki.orchestrator.component.SecureServingFlags;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerOptions;
import kontiki.orchestrator.controllers.certificates.CsrSigningFlags;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerAddressPool;
import kontiki.orchestrator.controllers.nodeipam.NodeIpamFlags;
import kontiki.orchestrator.controllers.nodelifecycle.NodeEvictionOptions;
import kontiki.orchestrator.controllers.objectmetrics.ObjectMetricsHandler;
import kontiki.orchestrator.controllers.podgc.PodGcController;
import kontiki.orchestrator.controllers.serviceaccount.LegacyTokenCleaner;
import kontiki.orchestrator.controllers.serviceaccount.LegacyTokenSigner;
import kontiki.orchestrator.controllers.serviceaccount.RootCaBundle;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.transport.HttpHandler;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the controllers; the equivalent of kube-controller-manager. */
@Command(
    name = "controllers",
    mixinStandardHelpOptions = true,
    description = {
      "Run the controller manager. It creates the pods of Deployments, StatefulSets and Jobs,"
          + " maintains Endpoints, assigns pod CIDRs to nodes, cleans up deleted namespaces, and"
          + " more."
    },
    footer = {
      "",
      "Example:",
      "  kontiki controllers --kubeconfig controllers.kubeconfig \\",
      "      --root-ca-file ca.crt --cluster-cidr 10.244.0.0/16"
    })
public final class ControllersCommand implements Callable<Integer> {
  private static final String COMPONENT = "kube-controller-manager";
  private static final int KUBERNETES_PORT = 10_257;

  /** Maximum number of concurrent pod creations and deletions, across all owners. */
  private static final int MAX_CONCURRENT_POD_REQUESTS = 32;

  @Option(
      names = "--kubeconfig",
      required = true,
      paramLabel = "FILE",
      description = "Kubeconfig with the API server's address and the credentials.")
  private Path kubeconfig = Path.of("");

  @Option(
      names = "--root-ca-file",
      paramLabel = "FILE",
      description =
          "CA bundle that pods use to verify the API server (default: that of --kubeconfig).")
  private @Nullable Path rootCa;

  @Option(
      names = "--service-account-private-key-file",
      paramLabel = "FILE",
      description =
          "Key that signs tokens in Secrets of type kubernetes.io/service-account-token, and"
              + " encrypts the CA of pod certificates. Without it, neither is issued.")
  private @Nullable Path serviceAccountKey;

  @Mixin private ControllerSelectionFlags selection = new ControllerSelectionFlags();

  @Option(
      names = "--use-service-account-credentials",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Run each controller as its own service account in kube-system. Default: only if the"
              + " kubeconfig's user lacks the controllers' permissions but may request tokens.")
  private @Nullable Boolean useServiceAccounts;

  @Mixin private NodeIpamFlags podCidrs = new NodeIpamFlags();

  @Option(
      names = "--cluster-dns",
      paramLabel = "ADDRESS",
      description = "Maintain the kube-dns Service at this IP, where nodes serve DNS.")
  private @Nullable String clusterDns;

  @Option(
      names = "--cluster-domain",
      paramLabel = "NAME",
      description = "The DNS domain in the certificates of pods (default: cluster.local).")
  private String clusterDomain = "cluster.local";

  @Option(
      names = "--node-disk-class",
      paramLabel = "NAME",
      description = {
        "Maintain a default StorageClass of this name, which provisions directories on the",
        "local disks of Kontiki nodes. Empty for none."
      })
  private @Nullable String diskClass;

  @Option(
      names = "--load-balancer-pool",
      paramLabel = "RANGES",
      description = {
        "Addresses for Services of type LoadBalancer, which the node proxies announce on",
        "their network: 192.168.1.240-192.168.1.250 or 10.0.8.0/24. Comma-separated, IPv4 or IPv6."
      })
  private @Nullable String loadBalancerPool;

  private boolean externalCloudProvider;

  @Option(
      names = "--cloud-provider",
      defaultValue = "",
      paramLabel = "NAME",
      description =
          "Set to 'external' to leave LoadBalancer Services without a class to a cloud controller"
              + " manager.")
  void setCloudProvider(String name) {
    externalCloudProvider = name.equals("external");
    if (!externalCloudProvider && !name.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "--cloud-provider must be 'external': there are no in-tree cloud providers");
    }
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--concurrent-syncs",
      defaultValue = "5",
      paramLabel = "COUNT",
      description = "Number of objects each controller syncs concurrently (default: 5).")
  private int workers = 5;

  @Option(
      names = "--node-monitor-grace-period",
      defaultValue = "50s",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description =
          "How long a node may miss heartbeats before it is marked unhealthy (default: 50s).")
  private Duration nodeGracePeriod = Duration.ofSeconds(50);

  @Option(
      names = "--object-metrics",
      arity = "0..1",
      defaultValue = "true",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Serve the kube_* series of kube-state-metrics at /metrics/state while this process is"
              + " the leader (default: true).")
  private boolean objectMetrics = true;

  @Option(
      names = "--legacy-service-account-token-clean-up-period",
      defaultValue = "8760h",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description =
          "Invalidate an automatically generated token Secret that was unused for this long, and"
              + " delete it after the same time again (default: 8760h).")
  private Duration tokenCleanUpPeriod = LegacyTokenCleaner.DEFAULT_PERIOD;

  @Option(
      names = "--terminated-pod-gc-threshold",
      paramLabel = "COUNT",
      description = "Number of terminated pods to keep; 0 or less keeps all (default: 12500).")
  private int terminatedPodThreshold = PodGcController.DEFAULT_THRESHOLD;

  @Mixin private NodeEvictionOptions evictions = new NodeEvictionOptions();
  @Mixin private AutoscalerOptions autoscaling = new AutoscalerOptions();
  @Mixin private CsrSigningFlags signing = new CsrSigningFlags();
  @Mixin private LeaderElectionFlags election = new LeaderElectionFlags();
  @Mixin private HealthFlags health = new HealthFlags();
  @Mixin private SecureServingFlags serving = new SecureServingFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    RootCaBundle certificates = rootCertificates();
    Optional<LegacyTokenSigner> tokens =
        serviceAccountKey == null
            ? Optional.empty()
            : Optional.of(
                LegacyTokenSigner.ofPem(
                    read(serviceAccountKey, "--service-account-private-key-file")));
    // Invalid flags are reported before a missing kubeconfig.
    var _ = options(certificates, tokens);
    KubeConfig config = KubeConfig.load(kubeconfig);
    ComponentMetrics metrics = new ComponentMetrics();
    ApiClient client = metrics.instrument(ApiClient.unlimited(config, COMPONENT));
    ApiClient anonymous =
        metrics.instrument(ApiClient.unlimited(config.withoutCredentials(), COMPONENT));
    ElectedProcess.Settings settings = election.settings(COMPONENT);
    ElectedProcess<ControllerSet> process =
        new ElectedProcess<>(
            client,
            settings,
            term -> {
              term.onEnd(certificates::removeListeners);
              return newControllers(
                  term,
                  term.restrict(client),
                  term.restrict(anonymous),
                  options(certificates, tokens));
            });
    metrics.addLeaderElection(process, settings);
    metrics.registry().add(out -> process.loops().writeMetrics(out));
    Health checks = process.health();
    Map<String, HttpHandler> handlers = new HashMap<>(metrics.handlers(checks));
    handlers.put(
        ObjectMetricsHandler.PATH,
        new ObjectMetricsHandler(() ->
            Optional.of(process.loops())
                .filter(controllers -> objectMetrics && controllers.running())
                .map(ControllerSet::cluster)));
    serving.serve(health, checks, COMPONENT, KUBERNETES_PORT, handlers);
    process.run();
    return 0;
  }

  /** Each term needs its own options, because they include the allocated pod CIDRs. */
  private ControllerOptions options(RootCaBundle certificates, Optional<LegacyTokenSigner> tokens) {
    return new ControllerOptions(
        new ControllerOptions.Credentials(
            certificates, tokens, signing.options(), tokenCleanUpPeriod),
        new ControllerOptions.Network(
            podCidrs.cidrSets(),
            Optional.ofNullable(clusterDns),
            clusterDomain,
            Optional.ofNullable(loadBalancerPool)
                .map(LoadBalancerAddressPool::of)
                .map(pool -> pool.withDefault(!externalCloudProvider))),
        Optional.ofNullable(diskClass).filter(name -> !name.isEmpty()),
        nodeGracePeriod,
        evictions,
        autoscaling,
        workers,
        terminatedPodThreshold);
  }

  private ControllerSet newControllers(
      LeaderTerm term, ApiClient client, ApiClient anonymous, ControllerOptions options) {
    InstantSource clock = InstantSource.system();
    RandomGenerator random = RandomGenerator.getDefault();
    ControllerContext context =
        new ControllerContext(
            client,
            new ControllerSharedInformers(new InformerSet(client, clock, random)),
            component -> {
              EventRecorder recorder = new EventRecorder(client, component, null, clock);
              term.onEnd(recorder::close);
              return recorder;
            },
            clock,
            random,
            ControllerApiCallBatch.bounded(MAX_CONCURRENT_POD_REQUESTS));
    ServiceAccountClients accounts =
        new ServiceAccountClients(client, anonymous, clock, useServiceAccounts);
    ControllerSet controllers = new ControllerSet(context, options, Informer::start, accounts::of);
    controllers.disable(selection.disabled());
    return controllers;
  }

  private RootCaBundle rootCertificates() throws IOException {
    if (rootCa == null) {
      return new RootCaBundle(KubeConfig.load(kubeconfig).connection().authority().pem());
    }
    try {
      return RootCaBundle.watching(rootCa);
    } catch (NoSuchFileException e) {
      throw new IOException("file not found: " + rootCa + " (--root-ca-file)", e);
    }
  }

  private static String read(Path file, String flag) throws IOException {
    try {
      return TextFiles.readPem(file);
    } catch (NoSuchFileException e) {
      throw new IOException("file not found: " + file + " (" + flag + ")", e);
    }
  }
}
