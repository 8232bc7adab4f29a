package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.MachineLock;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.ApiServers;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.KubeletFolder;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.cluster.WaysIn;
import kontiki.node.host.configuration.KubeadmFile;
import kontiki.node.host.machine.MachineAddress;
import kontiki.node.host.machine.Preflight;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.DurationFlag;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerAddressPool;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code kontiki init}: sets up this host as the control plane of a cluster that others can join.
 */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    subcommands = PhaseCommand.class,
    description = {
      "Set up this host as the control plane and first node of a cluster.",
      "Prints the command that joins other hosts. Requires root."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + Called.IN_HELP + " init",
      "  sudo "
          + Called.IN_HELP
          + " init --apiserver-advertise-address 10.0.0.5 --apiserver-cert-extra-sans"
          + " k8s.example.org",
      "  sudo " + Called.IN_HELP + " init --upload-certs      for several control planes",
      "  sudo " + Called.IN_HELP + " init --config FILE        see 'kontiki config print'",
      "",
      "Running it again changes nothing. 'sudo " + Called.IN_HELP + " reset' undoes it."
    })
public final class InitCommand implements Callable<Integer> {
  /** The label that marks a node as a control plane. */
  static final String ROLE = "node-role.kubernetes.io/control-plane";

  @Spec private CommandSpec spec = CommandSpec.create();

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

  @Option(
      names = "--apiserver-cert-extra-sans",
      split = ",",
      paramLabel = "NAME",
      description = "Extra DNS names and IP addresses (SANs) for the API server's certificate.")
  private @Nullable List<String> names;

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
      paramLabel = "RANGE",
      description = {
        "The pod CIDR (default: " + Addresses.CLUSTER_RANGE + "). For dual-stack, add a comma",
        "and an IPv6 CIDR."
      })
  private @Nullable String podRange;

  @Mixin private NodeIpFlag nodeIp = new NodeIpFlag();
  @Mixin private PodNetworkFlag podNetwork = new PodNetworkFlag();
  @Mixin private ProxyModeFlag proxyMode = new ProxyModeFlag();
  @Mixin private ComponentFlags components = new ComponentFlags();
  @Mixin private RegistryFlags registries = new RegistryFlags();

  @Option(
      names = "--service-cidr",
      paramLabel = "RANGE",
      description =
          "The Service CIDR, in the same IP families (default: " + Addresses.SERVICE_RANGE + ").")
  private @Nullable String serviceRange;

  @Option(
      names = "--service-dns-domain",
      paramLabel = "NAME",
      description = "The DNS domain of Services (default: " + Addresses.DOMAIN + ").")
  private @Nullable String domain;

  @Option(
      names = "--load-balancer-pool",
      paramLabel = "RANGES",
      description = {
        "Unused addresses in the nodes' network for LoadBalancer Services, such as",
        "192.168.1.240-192.168.1.250. For dual-stack, separate two ranges with a comma (default:"
            + " none)."
      })
  private @Nullable String balancerPool;

  @Option(names = "--gateway", description = "Serve Ingresses on ports 80 and 443 of this host.")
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
  private Duration tokenLife = Duration.ofHours(24);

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
  private @Nullable Duration certificateLife;

  @Option(
      names = Configured.FLAG,
      paramLabel = "FILE",
      description = "A kubeadm configuration file. Flags override it.")
  private @Nullable Path config;

  @Option(
      names = KubeadmFile.KUBELET_FLAG,
      hidden = true,
      description = "The KubeletConfiguration from --config.")
  private String kubelet = "";

  @Mixin private InitPhases phases = new InitPhases();

  @Option(names = "--yes", description = "Install missing packages without asking.")
  private boolean yes;

  public InitCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (config != null) {
      return Configured.run(
          spec, config, Objects.requireNonNull(ConfigCommand.READ.get(spec.name())));
    }
    checkArguments();
    registries.check();
    Set<InitPhase> wanted = phases.wanted();
    Timeline timeline = new Timeline(out());
    Start start =
        new Start(spec, timeline, yes)
            .checking(wanted.contains(InitPhase.PREFLIGHT))
            .withService(wanted.contains(InitPhase.SERVICE));
    Path folder = Clusters.folder(dataDirectory);
    if (start.report(Preflight.basics(folder))) {
      return Main.FAILED;
    }
    try (MachineLock lock = MachineLock.take()) {
      assert lock != null;
      return start(folder, start, timeline, wanted);
    }
  }

  /**
   * Validates the flags without inspecting this host.
   *
   * @throws ParameterException or IllegalArgumentException if a flag is invalid
   */
  void checkArguments() {
    if (token != null) {
      BootstrapToken unused = BootstrapToken.parse(token);
    }
    if (balancerPool != null) {
      LoadBalancerAddressPool unused = LoadBalancerAddressPool.of(balancerPool);
    }
    Optional<PodNetworkMode> unusedMode = podNetwork.mode();
    proxyMode.check();
    UploadCertsCommand.check(spec, certificateKey);
    if (endpoint != null && !endpoint.matches(ApiServers.HOST + "(:[0-9]{1,5})?")) {
      throw new ParameterException(
          spec.commandLine(),
          "--control-plane-endpoint "
              + endpoint
              + " is not HOST:PORT, such as k8s.example.org:6443");
    }
  }

  private int start(Path folder, Start start, Timeline timeline, Set<InitPhase> wanted)
      throws IOException, InterruptedException {
    Clusters.checkFolder(folder);
    Clusters.checkOnlyHere(folder);
    Optional<ClusterSpec> known = Clusters.in(folder);
    Site site = site(known);
    if (start.report(site.problems())) {
      return Main.FAILED;
    }
    ClusterSpec cluster =
        components.choose(
            proxyMode.choose(known.isPresent() ? known.get() : newCluster(folder, site)));
    checkWaysIn(cluster);
    boolean hasNewRegistries = registries.save(cluster);
    ClusterOpening opening =
        new ClusterOpening(
            out(),
            new ClusterOpening.Choices(
                token, tokenLife, uploadCerts, certificateKey, podNetwork.mode(), kubelet),
            wanted);
    if (wanted.contains(InitPhase.CONTROL_PLANE) && !Start.runs(cluster)) {
      new KubeletFolder(cluster, site.node()).takeOver(kubelet);
    }
    if (phases.single().isPresent()) {
      InitStep step = new InitStep(cluster, known.isPresent(), start, timeline);
      return step.run(phases.single().get(), certificateLife, opening) ? 0 : Main.FAILED;
    }
    if (known.isEmpty() || !start.isUnneeded(cluster, hasNewRegistries)) {
      if (!start.isPossible(cluster, known.isPresent())) {
        return Main.FAILED;
      }
      timeline.step(
          (known.isPresent() ? "found" : "starting")
              + " a control plane in "
              + folder
              + ": node "
              + site.node()
              + " at "
              + site.address());
      if (certificateLife != null && known.isEmpty()) {
        InitStep.certify(cluster, certificateLife);
      }
      start.run(cluster);
    } else if (wanted.contains(InitPhase.SERVICE)) {
      start.atBoot(cluster);
    }
    opening.run(cluster, known.isEmpty());
    return 0;
  }

  /**
   * Returns the network spec from the flags. For an existing cluster, the flags must match its
   * spec.
   */
  private Site site(Optional<ClusterSpec> known) throws IOException {
    Site before = known.map(ClusterSpec::site).orElse(null);
    if (known.isPresent() && !(known.get().hasControlPlane() && known.get().site().isMachine())) {
      throw new IOException(
          "this host has another cluster in "
              + known.get().dataDirectory()
              + ": remove it with '"
              + Called.NAME
              + " "
              + known.get().ending()
              + "' first");
    }
    if (before == null) {
      String services = serviceRange == null ? Addresses.SERVICE_RANGE : serviceRange;
      List<String> own = MachineAddress.ofFamilies(IpFamily.ofAll(services), nodeIp.named(address));
      return new Site(
          node == null ? MachineAddress.hostName() : node,
          own.getFirst(),
          IpAddresses.withPort(own.getFirst(), port == null ? Addresses.API_PORT : port),
          names == null ? List.of() : names,
          podRange == null ? Addresses.CLUSTER_RANGE : podRange,
          services,
          domain == null ? Addresses.DOMAIN : domain,
          endpoint(""),
          Site.second(own));
    }
    List<String> own = nodeIp.named(address, before.addresses());
    Site wanted =
        new Site(
            node == null ? before.node() : node,
            own.getFirst(),
            IpAddresses.withPort(own.getFirst(), port == null ? before.serverPort() : port),
            names == null ? before.names() : names,
            podRange == null ? before.podRange() : podRange,
            serviceRange == null ? before.serviceRange() : serviceRange,
            domain == null ? before.domain() : domain,
            endpoint(before.endpoint()),
            Site.second(own));
    if (!wanted.equals(before)) {
      throw new IOException(
          "this control plane was created with different flags (see "
              + known.get().layout().spec()
              + "): omit them, or start over with '"
              + Called.NAME
              + " reset'");
    }
    return before;
  }

  private void checkWaysIn(ClusterSpec known) throws IOException {
    WaysIn ways = known.waysIn();
    if (gateway && !ways.gateway()
        || balancerPool != null && !balancerPool.equals(ways.balancerPool())) {
      throw new IOException(
          "this control plane was created with different values for --gateway and"
              + " --load-balancer-pool: omit them, or start over with '"
              + Called.NAME
              + " reset'");
    }
  }

  private String endpoint(String before) {
    if (endpoint == null) {
      return before;
    }
    return endpoint.matches(".+:[0-9]+") ? endpoint : endpoint + ":" + Addresses.API_PORT;
  }

  private ClusterSpec newCluster(Path folder, Site site) throws IOException {
    return new ClusterSpec(
        UUID.randomUUID().toString(),
        ClusterSpec.thisMachine(),
        folder,
        1,
        1,
        Processes.SHARED,
        Optional.empty(),
        site,
        new WaysIn(gateway, balancerPool == null ? "" : balancerPool),
        Optional.empty());
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
