package kontiki.node.setup.cli.init;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.base.cli.DryRunFlag;
import kontiki.base.cli.SkipSettingFlag;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.kubeadm.ConfigFileRunner;
import kontiki.node.setup.cli.kubeadm.KubeadmFile;
import kontiki.node.setup.cli.options.CloudProviderFlags;
import kontiki.node.setup.cli.options.ComponentFlags;
import kontiki.node.setup.cli.options.ExtraSansFlag;
import kontiki.node.setup.cli.options.NodeIpFlag;
import kontiki.node.setup.cli.options.PodNetworkFlag;
import kontiki.node.setup.cli.options.ProxyModeFlag;
import kontiki.node.setup.cli.options.RegistryFlags;
import kontiki.node.setup.cli.options.VolumeDirFlag;
import kontiki.node.setup.cli.phase.InitPhase;
import kontiki.node.setup.cli.phase.InitPhaseFlags;
import kontiki.node.setup.cli.token.TokenCommand;
import kontiki.node.setup.host.network.NodeAddressDetector;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.component.DurationFlag;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerAddressPool;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code kontiki init}: makes this host the control plane of a cluster that others can join. */
@Command(
    name = "init",
    subcommands = InitPhaseCommand.class,
    description = {
      "Set up this host as the control plane and first node of a cluster.",
      "Prints the command that joins other hosts. Requires root."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " init",
      "  sudo "
          + ProgramName.IN_HELP
          + " init --apiserver-advertise-address 10.0.0.5 --apiserver-cert-extra-sans"
          + " k8s.example.org",
      "  sudo " + ProgramName.IN_HELP + " init --upload-certs      for several control planes",
      "  sudo " + ProgramName.IN_HELP + " init --config FILE        see 'kontiki config print'",
      "",
      "Running it again changes nothing. 'sudo "
          + ProgramName.IN_HELP
          + " reset' deletes the cluster's data."
    })
public final class InitCommand extends HostCommand {

  @Option(
      names = "--apiserver-advertise-address",
      paramLabel = "ADDRESS",
      description =
          "The address at which other nodes reach this host (default: that of the default route).")
  private @Nullable String address;

  @Option(
      names = "--apiserver-bind-port",
      paramLabel = "PORT",
      description = "The API server's port (default: 6443).")
  private @Nullable Integer port;

  @Mixin private ExtraSansFlag extraSans = new ExtraSansFlag();

  @Option(
      names = "--control-plane-endpoint",
      paramLabel = "HOST[:PORT]",
      description = {
        "A shared endpoint for the API servers, such as a load balancer. Optional:",
        "nodes, and kubectl on control planes, fail over between API servers without it."
      })
  private @Nullable String endpoint;

  @Option(
      names = "--upload-certs",
      description = {
        "Upload the certificates that other control planes need to join (valid for 2 hours).",
        "To do this later, run 'init phase upload-certs'."
      })
  private boolean uploadCerts;

  @Option(
      names = "--certificate-key",
      paramLabel = "KEY",
      description = "The key for --upload-certs: 64 hexadecimal digits (default: random).")
  private @Nullable String certificateKey;

  @Option(
      names = "--pod-network-cidr",
      paramLabel = "CIDR",
      description = {
        "The pod CIDR (default: "
            + ClusterNetworkDefaults.POD_CIDR
            + "). For dual-stack, add a comma",
        "and an IPv6 CIDR."
      })
  private @Nullable String podCidr;

  @Mixin private NodeIpFlag nodeIp = new NodeIpFlag();
  @Mixin private PodNetworkFlag podNetwork = new PodNetworkFlag();
  @Mixin private ProxyModeFlag proxyMode = new ProxyModeFlag();
  @Mixin private CloudProviderFlags cloud = new CloudProviderFlags();

  @Mixin private ComponentFlags components = new ComponentFlags();
  @Mixin private RegistryFlags registries = new RegistryFlags();
  @Mixin private VolumeDirFlag volumeDir = new VolumeDirFlag();

  @Option(
      names = "--service-cidr",
      paramLabel = "CIDR",
      description =
          "The Service CIDR, in the same IP families (default: "
              + ClusterNetworkDefaults.SERVICE_CIDR
              + ").")
  private @Nullable String serviceCidr;

  @Option(
      names = "--service-dns-domain",
      paramLabel = "NAME",
      description = "The DNS domain of Services (default: " + ClusterNetworkDefaults.DOMAIN + ").")
  private @Nullable String domain;

  @Option(
      names = "--load-balancer-pool",
      paramLabel = "RANGES",
      description = {
        "Unused addresses in the nodes' network for LoadBalancer Services, such as",
        "192.168.1.240-192.168.1.250. For dual-stack, separate two ranges with a comma (default:"
            + " none)."
      })
  private @Nullable String loadBalancerPool;

  @Option(
      names = "--gateway",
      description =
          "Serve Ingresses on ports 80 and 443 of this host, even if it is already running.")
  private boolean gateway;

  @Option(
      names = "--node-name",
      paramLabel = "NAME",
      description = "The node name (default: the host name).")
  private @Nullable String node;

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "The bootstrap token for joining nodes (default: random).")
  private @Nullable String token;

  @Option(
      names = "--token-ttl",
      defaultValue = "24h",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description = "How long the token is valid; 0s never expires (default: 24h).")
  private Duration tokenTtl = Duration.ofHours(24);

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--certificate-validity-period",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description =
          "How long certificates are valid; they are renewed automatically (default: 1 year).")
  private @Nullable Duration certificateValidity;

  @Option(
      names = ConfigFileRunner.FLAG,
      paramLabel = "FILE",
      description = "A kubeadm configuration file. Flags override it.")
  private @Nullable Path config;

  @Mixin private SkipSettingFlag skipped = new SkipSettingFlag();

  @Option(
      names = KubeadmFile.KUBELET_FLAG,
      hidden = true,
      description = "The KubeletConfiguration from --config.")
  private String kubeletConfig = "";

  @Mixin private InitPhaseFlags phases = new InitPhaseFlags();

  @Option(names = "--yes", description = "Install missing packages without asking.")
  private boolean yes;

  @Mixin private DryRunFlag dryRun = new DryRunFlag();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (config != null) {
      return ConfigFileRunner.run(spec, config, skipped);
    }
    checkArguments();
    registries.check();
    Set<InitPhase> wanted = phases.selected();
    StepPrinter printer = new StepPrinter(out());
    ClusterStarter starter =
        new ClusterStarter(
            this,
            printer,
            yes,
            wanted.contains(InitPhase.PREFLIGHT),
            wanted.contains(InitPhase.SERVICE));
    Path directory = ClusterLocator.dataDirectory(dataDirectory);
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return FAILED;
    }
    try (HostLock _ = HostLock.await(printer::step)) {
      run(directory, starter, printer, wanted);
    }
    return 0;
  }

  /**
   * Validates the flags without inspecting this host.
   *
   * @throws ParameterException or IllegalArgumentException if a flag is invalid
   */
  public void checkArguments() {
    if (token != null) {
      var _ = BootstrapToken.parse(token);
    }
    if (loadBalancerPool != null) {
      var _ = LoadBalancerAddressPool.of(loadBalancerPool);
    }
    extraSans.check();
    if (!podNetwork.mode().equals(Optional.of(PodNetworkMode.NONE)) && proxyMode.isNone()) {
      throw usageError("--proxy-mode none leaves Services to a CNI plugin: add --pod-network none");
    }
    proxyMode.check();
    cloud.check();
    TokenCommand.checkCertificateKey(spec, certificateKey);
    if (endpoint != null
        && !endpoint.matches(SavedApiServerAddresses.HOST_PATTERN + "(:[0-9]{1,5})?")) {
      throw usageError(
          "--control-plane-endpoint %s is not HOST:PORT, such as k8s.example.org:6443"
              .formatted(endpoint));
    }
  }

  private void run(
      Path directory, ClusterStarter starter, StepPrinter printer, Set<InitPhase> wanted)
      throws IOException, InterruptedException {
    Optional<ClusterSpec> existing = ClusterLocator.checkAndFind(directory);
    NetworkSpec network = extraSans.applyTo(networkSpec(existing));
    failIfAny(network.problems());
    ClusterSpec base =
        existing.isPresent() ? existing.get().withNetwork(network) : newCluster(directory, network);
    ClusterSpec cluster = cloud.applyTo(components.applyTo(proxyMode.applyTo(withIngress(base))));
    var options =
        new InitSteps.Options(
            existing.isPresent(),
            certificateValidity,
            kubeletConfig,
            registries,
            volumeDir,
            wanted);
    var tokens = new InitFinalizer.Tokens(token, tokenTtl, uploadCerts, certificateKey);
    try (var finalizer = new InitFinalizer(cluster, options, tokens, podNetwork.mode(), out())) {
      var steps = new InitSteps(cluster, options, finalizer, starter, printer);
      Optional<InitPhase> single = phases.single();
      dryRun.runOrPrint(single.isPresent() ? steps.of(single.get()) : steps.all(), out());
    }
  }

  /** Returns the spec from the flags, which must match that of an existing cluster. */
  private NetworkSpec networkSpec(Optional<ClusterSpec> existing) throws IOException {
    if (existing.isPresent()
        && !(existing.get().hasControlPlane() && existing.get().network().isHostNode())) {
      throw new IOException(
          "this host has another cluster in %s, which must be removed first: %s"
              .formatted(existing.get().dataDirectory(), existing.get().teardownAdvice()));
    }
    if (existing.isEmpty()) {
      String services = serviceCidr == null ? ClusterNetworkDefaults.SERVICE_CIDR : serviceCidr;
      List<String> addresses =
          NodeAddressDetector.nodeAddresses(IpFamily.ofAll(services), nodeIp.addresses(address));
      return withFlags(
          NetworkSpec.DEVELOPMENT, node == null ? NodeAddressDetector.hostName() : node, addresses);
    }
    NetworkSpec previous = existing.get().network();
    List<String> addresses = nodeIp.addresses(address, previous.addresses());
    if (!withFlags(previous, node == null ? previous.node() : node, addresses).equals(previous)) {
      throw new IOException(
          "this control plane was created with different flags (see "
              + existing.get().layout().spec()
              + "): omit them, or start over; "
              + existing.get().teardownAdvice());
    }
    return previous;
  }

  /** Returns a node's spec from the flags, with the default values for those that are not set. */
  private NetworkSpec withFlags(NetworkSpec defaults, String name, List<String> addresses) {
    return new NetworkSpec(
        name,
        addresses.getFirst(),
        IpAddresses.withPort(addresses.getFirst(), port == null ? defaults.serverPort() : port),
        defaults.extraSans(),
        podCidr == null ? defaults.podCidr() : podCidr,
        serviceCidr == null ? defaults.serviceCidr() : serviceCidr,
        domain == null ? defaults.domain() : domain,
        endpoint(defaults.endpoint()),
        NetworkSpec.secondaryAddress(addresses));
  }

  private ClusterSpec withIngress(ClusterSpec cluster) throws IOException {
    if (loadBalancerPool != null
        && !loadBalancerPool.equals(cluster.ingress().loadBalancerPool())) {
      throw new IOException(
          "this control plane was created with another --load-balancer-pool: omit it, or start"
              + " over; "
              + cluster.teardownAdvice());
    }
    return gateway ? ClusterStarter.withGateway(cluster) : cluster;
  }

  private String endpoint(String previous) {
    if (endpoint == null) {
      return previous;
    }
    return endpoint.matches(".+:[0-9]+")
        ? endpoint
        : endpoint + ":" + ClusterNetworkDefaults.API_PORT;
  }

  private ClusterSpec newCluster(Path directory, NetworkSpec network) throws IOException {
    var ingress =
        new ExternalTrafficSettings(gateway, loadBalancerPool == null ? "" : loadBalancerPool);
    return ClusterSpec.create(directory, 1, 1, ProcessMode.SHARED, network, ingress);
  }
}
