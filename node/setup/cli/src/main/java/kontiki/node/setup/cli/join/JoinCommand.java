package kontiki.node.setup.cli.join;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.base.cli.DryRunFlag;
import kontiki.base.cli.SkipSettingFlag;
import kontiki.base.cli.Step;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.join.ControlPlaneFlagStore;
import kontiki.node.setup.bootstrap.join.DiscoveredCluster;
import kontiki.node.setup.bootstrap.join.TokenDiscovery;
import kontiki.node.setup.bootstrap.join.VersionSkew;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.kubeadm.ConfigFileRunner;
import kontiki.node.setup.cli.kubeadm.KubeadmFile;
import kontiki.node.setup.cli.options.CloudProviderFlags;
import kontiki.node.setup.cli.options.ComponentFlags;
import kontiki.node.setup.cli.options.NodeIpFlag;
import kontiki.node.setup.cli.options.ProxyModeFlag;
import kontiki.node.setup.cli.options.RegistryFlags;
import kontiki.node.setup.cli.options.VolumeDirFlag;
import kontiki.node.setup.cli.phase.CommandPhase;
import kontiki.node.setup.cli.phase.PhaseFlags;
import kontiki.node.setup.cli.phase.PhaseSubcommand;
import kontiki.node.setup.cli.token.TokenCommand;
import kontiki.node.setup.host.network.NodeAddressDetector;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.KubeadmConfigMap;
import kontiki.node.setup.spec.KubeletConfigMap;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.supervisor.CertificateValidityCheck;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.KeyPin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki join}: joins this host to a cluster whose control plane runs elsewhere. */
@Command(
    name = "join",
    subcommands = PhaseSubcommand.class,
    description = {
      "Join this host to a cluster that was created with '" + ProgramName.IN_HELP + " init'.",
      "Requires root. Running it again changes nothing and needs no address or token."
    },
    footer = {
      "",
      "Example, as printed by 'kontiki token create --print-join-command' on the control plane:",
      "  sudo " + ProgramName.IN_HELP + " join 10.0.0.5:6443 --token abcdef.0123456789abcdef \\",
      "    --discovery-token-ca-cert-hash sha256:...",
      "Add --control-plane --certificate-key ... to join as an additional control plane.",
      "",
      "'sudo " + ProgramName.IN_HELP + " reset' undoes it, and deletes this host's cluster data."
    })
public final class JoinCommand extends HostCommand {
  /** The arguments that a first join needs, from the command line or a configuration file. */
  public static final List<String> REQUIRED_ARGUMENTS =
      List.of("HOST:PORT", "--token", "--discovery-token-ca-cert-hash");

  @Parameters(
      arity = "0..1",
      paramLabel = "HOST:PORT",
      description = "The address of the cluster's API server.")
  private @Nullable String endpoint;

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "A bootstrap token created on the control plane.")
  private @Nullable String token;

  @Option(
      names = "--discovery-token-ca-cert-hash",
      paramLabel = "sha256:HASH",
      description = "The hash of the cluster CA's public key, used to verify the API server.")
  private List<String> caCertHashes = List.of();

  @Option(
      names = "--node-name",
      paramLabel = "NAME",
      description = "The node name (default: the host name).")
  private @Nullable String node;

  @Option(
      names = "--control-plane",
      description = "Join as a control plane, with an etcd member and an API server.")
  private boolean controlPlane;

  @Option(
      names = "--certificate-key",
      paramLabel = "KEY",
      description = "The key for --control-plane, as printed by 'init phase upload-certs'.")
  private @Nullable String certificateKey;

  @Option(
      names = "--apiserver-advertise-address",
      paramLabel = "ADDRESS",
      description =
          "The address at which other nodes reach this host (default: that of the route to the"
              + " cluster).")
  private @Nullable String address;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Option(
      names = ConfigFileRunner.FLAG,
      paramLabel = "FILE",
      description = "A kubeadm JoinConfiguration file. Flags override it.")
  private @Nullable Path config;

  @Mixin private SkipSettingFlag skipped = new SkipSettingFlag();

  @Option(
      names = KubeadmFile.KUBELET_FLAG,
      hidden = true,
      description = "The KubeletConfiguration from --config.")
  private String kubeletConfig = "";

  @Mixin private NodeIpFlag nodeIp = new NodeIpFlag();
  @Mixin private ProxyModeFlag proxyMode = new ProxyModeFlag();
  @Mixin private CloudProviderFlags cloud = new CloudProviderFlags();

  @Mixin private ComponentFlags components = new ComponentFlags();
  @Mixin private RegistryFlags registries = new RegistryFlags();
  @Mixin private VolumeDirFlag volumeDir = new VolumeDirFlag();
  @Mixin private PhaseFlags phases = new PhaseFlags();

  @Option(names = "--yes", description = "Install missing packages without asking.")
  private boolean yes;

  @Mixin private DryRunFlag dryRun = new DryRunFlag();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (config != null) {
      return ConfigFileRunner.run(spec, config, skipped);
    }
    proxyMode.check();
    cloud.check();
    registries.check();
    if (controlPlane && isSelected(CommandPhase.CERTS) && !isSelected(CommandPhase.START)) {
      throw usageError(
          "a control plane gets its certificates while it joins etcd: run all phases of 'join'");
    }
    StepPrinter printer = new StepPrinter(out());
    ClusterStarter starter =
        new ClusterStarter(
            this,
            printer,
            yes,
            isSelected(CommandPhase.PREFLIGHT),
            isSelected(CommandPhase.ENABLE));
    Path directory = ClusterLocator.dataDirectory(dataDirectory);
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return FAILED;
    }
    try (HostLock _ = HostLock.await(printer::step)) {
      Optional<ClusterSpec> existing = ClusterLocator.checkAndFind(directory);
      if (existing.isPresent()) {
        checkMatchesExisting(existing.get());
      }
      if (existing.filter(JoinCommand::hasCertificates).isPresent()) {
        ClusterSpec cluster = cloud.applyTo(components.applyTo(proxyMode.applyTo(existing.get())));
        resume(cluster, starter, printer);
      } else {
        join(directory, starter, printer);
      }
    }
    return 0;
  }

  /** The spec becomes that of a control plane only when its certificates are in place. */
  private static boolean hasCertificates(ClusterSpec existing) {
    return existing.hasControlPlane() || ClusterLocator.hasJoined(existing);
  }

  private boolean isSelected(CommandPhase phase) {
    return phases.selected().contains(phase);
  }

  private void checkMatchesExisting(ClusterSpec existing) throws IOException {
    boolean isFirstControlPlane = existing.hasControlPlane() && existing.joined().isEmpty();
    boolean conflicts =
        isFirstControlPlane
            || (controlPlane && !existing.hasControlPlane())
            || (node != null && !node.equals(existing.network().node()));
    if (!controlPlane
        && !hasCertificates(existing)
        && ProgressMarker.SETUP.isSet(existing.layout())) {
      throw new IOException(
          "this host has begun to join as a control plane, and may have the cluster's keys: add"
              + " --control-plane, or start over; "
              + existing.teardownAdvice());
    }
    if (conflicts && hasCertificates(existing)) {
      throw new IOException(
          "this host is already "
              + (existing.network().isHostNode()
                  ? "node " + existing.network().node() + " of"
                  : "used by")
              + " the cluster in "
              + existing.dataDirectory()
              + ", which it must leave first: "
              + existing.teardownAdvice());
    }
  }

  /** A worker whose client certificate has expired authenticates with a token, like a new node. */
  private List<Step> replaceInvalidCertificates(ClusterSpec existing, StepPrinter printer)
      throws IOException, InterruptedException {
    Optional<String> problem = CertificateValidityCheck.problem(existing, Instant.now());
    if (problem.isEmpty() || existing.hasControlPlane() || !isSelected(CommandPhase.CERTS)) {
      return List.of();
    }
    if (token == null) {
      throw new IOException(problem.get());
    }
    BootstrapToken secret = checkArguments();
    String server = Objects.requireNonNull(endpoint);
    DiscoveredCluster target = new TokenDiscovery(server, secret, caCertHashes).discover();
    return List.of(
        new WorkerCertificates(
                existing, target, target.bootstrapKubeconfig(secret, server), printer)
            .replace());
  }

  private void resume(ClusterSpec cluster, ClusterStarter starter, StepPrinter printer)
      throws IOException, InterruptedException {
    ControlPlaneJoin.requireCanResume(cluster);
    List<Step> steps = new ArrayList<>(replaceInvalidCertificates(cluster, printer));
    steps.addAll(registries.save(cluster));
    steps.addAll(volumeDir.steps(cluster, printer::step));
    if (isSelected(CommandPhase.START) && ClusterLocator.isStarted(cluster)) {
      steps.add(starter.update(cluster, registries::hasChanged));
      if (isSelected(CommandPhase.ENABLE)) {
        steps.add(starter.startAtBoot(cluster));
      }
      if (ProgressMarker.SETUP.isSet(cluster.layout())) {
        steps.addAll(new ControlPlaneJoin(printer).finish(cluster));
      }
      steps.addAll(components.publish(cluster));
      dryRun.runOrPrint(steps, out());
      return;
    }
    steps.add(starter.preflight(cluster, true));
    if (isSelected(CommandPhase.START)) {
      steps.add(ClusterUpSequence.writeSpec(cluster));
      if (ProgressMarker.JOIN.isSet(cluster.layout())) {
        steps.add(new ControlPlaneJoin(printer).addMember(cluster.layout()));
      }
    }
    runAndStart(steps, cluster, starter, printer);
  }

  /** The start is planned after the other steps, which complete a control plane's spec. */
  private void runAndStart(
      List<Step> steps, ClusterSpec planned, ClusterStarter starter, StepPrinter printer)
      throws IOException, InterruptedException {
    if (dryRun.isSet()) {
      steps.addAll(startSteps(planned, starter, printer));
    }
    if (dryRun.runOrPrint(steps, out())) {
      ClusterSpec cluster = ClusterSpec.read(planned.layout().spec()).orElseThrow();
      Step.runAll(startSteps(cluster, starter, printer));
    }
  }

  private List<Step> startSteps(ClusterSpec cluster, ClusterStarter starter, StepPrinter printer) {
    if (!isSelected(CommandPhase.START)) {
      return isSelected(CommandPhase.ENABLE) ? List.of(starter.startAtBoot(cluster)) : List.of();
    }
    List<Step> steps = new ArrayList<>(starter.start(cluster));
    ClusterDataDirLayout layout = cluster.layout();
    if (cluster.hasControlPlane()
        && (ProgressMarker.SETUP.isSet(layout) || !Files.exists(layout.spec()))) {
      steps.addAll(new ControlPlaneJoin(printer).finish(cluster));
    }
    steps.add(steps.removeLast().andThen(() -> printSummary(cluster)));
    return steps;
  }

  private void join(Path directory, ClusterStarter starter, StepPrinter printer)
      throws IOException, InterruptedException {
    if (!isSelected(CommandPhase.PREFLIGHT) && !isSelected(CommandPhase.CERTS)) {
      throw new IOException("this host has not joined yet: run 'join phase certs' first");
    }
    BootstrapToken secret = checkArguments();
    String server = Objects.requireNonNull(endpoint);
    List<String> named = new ArrayList<>(nodeIp.addresses(address));
    named.add(
        NodeAddressDetector.sourceAddressFor(
            IpAddresses.text(InetAddress.getByName(SavedApiServerAddresses.host(server)))));
    String name = node == null ? NodeAddressDetector.hostName() : node;
    DiscoveredCluster target = new TokenDiscovery(server, secret, caCertHashes).discover();
    printer.step("found the cluster at " + server + "; verified the token and the CA");
    KubeConfig bootstrap = target.bootstrapKubeconfig(secret, server);
    VersionSkew.query(bootstrap, List.of(server, target.server())).requireCanJoin(controlPlane);
    try (ApiClient api = ApiClient.connect(bootstrap)) {
      KubeadmConfigMap settings = KubeadmConfigMap.read(api);
      NetworkSpec network =
          networkSpec(name, named, URI.create(api.server()).getAuthority(), settings);
      failIfAny(network.problems());
      ClusterSpec machine =
          proxyMode
              .applyTo(
                  worker(directory, network)
                      .withProxyMode(ControlPlaneFlagStore.readProxyMode(api)))
              .withArguments(ControlPlaneFlagStore.read(api, controlPlane));
      ClusterSpec planned =
          cloud.applyTo(
              components.applyTo(
                  controlPlane ? ControlPlaneJoin.planned(machine, settings) : machine));
      ClusterSpec cluster = machine.withArguments(planned.arguments());
      failIfAny(planned.network().problems());
      Step preflight = starter.preflight(planned, false);
      if (!isSelected(CommandPhase.CERTS)) {
        dryRun.runOrPrint(List.of(preflight), out());
        return;
      }
      List<Step> steps = new ArrayList<>(List.of(preflight.andThen(() -> begin(cluster.layout()))));
      steps.add(ClusterUpSequence.writeSpec(cluster));
      steps.addAll(registries.save(cluster));
      steps.addAll(volumeDir.steps(cluster, printer::step));
      steps.addAll(
          ClusterStarter.saveKubeletConfig(
              cluster,
              kubeletConfig.isEmpty() ? KubeletConfigMap.readCommonConfig(api) : kubeletConfig));
      if (controlPlane) {
        var join = new ControlPlaneJoin(printer);
        steps.add(
            join.createCertificates(
                cluster, settings, api, Objects.requireNonNull(certificateKey)));
        steps.add(join.addMember(cluster.layout()));
      } else {
        steps.add(new WorkerCertificates(cluster, target, bootstrap, printer).request());
      }
      runAndStart(steps, planned, starter, printer);
    }
  }

  private void begin(ClusterDataDirLayout layout) throws IOException {
    ProgressMarker.JOIN.set(layout);
    if (controlPlane) {
      ProgressMarker.SETUP.set(layout);
    } else {
      ProgressMarker.SETUP.clear(layout);
    }
  }

  private static NetworkSpec networkSpec(
      String name, List<String> named, String server, KubeadmConfigMap settings)
      throws IOException {
    List<String> own =
        NodeAddressDetector.nodeAddresses(IpFamily.ofAll(settings.serviceCidr()), named);
    return new NetworkSpec(
        name,
        own.getFirst(),
        server,
        List.of(),
        settings.podCidr(),
        settings.serviceCidr(),
        settings.domain(),
        "",
        NetworkSpec.secondaryAddress(own));
  }

  private static ClusterSpec worker(Path directory, NetworkSpec network) throws IOException {
    return ClusterSpec.create(
        directory, 0, 1, ProcessMode.SHARED, network, ExternalTrafficSettings.NONE);
  }

  private BootstrapToken checkArguments() {
    if (endpoint == null || token == null || caCertHashes.isEmpty()) {
      throw usageError(
          String.join(", ", REQUIRED_ARGUMENTS)
              + " are required: '"
              + ProgramName.NAME
              + " token create --print-join-command' on the control plane prints the full command");
    }
    checkValues();
    if (controlPlane != (certificateKey != null)) {
      throw usageError(
          "--control-plane and --certificate-key must be used together: "
              + ControlPlaneCertBundle.NEW_KEY_HINT);
    }
    return BootstrapToken.parse(token);
  }

  /** Validates the format of the arguments that are present. */
  public void checkValues() {
    if (endpoint != null
        && !endpoint.matches(SavedApiServerAddresses.HOST_PATTERN + ":[0-9]{1,5}")) {
      throw usageError(
          "'" + endpoint + "' is not HOST:PORT, such as 10.0.0.5:6443 or [fd00::5]:6443");
    }
    TokenCommand.checkCertificateKey(spec, certificateKey);
    for (String hash : caCertHashes) {
      if (!KeyPin.isValid(hash)) {
        throw usageError(
            "'" + hash + "' is not a valid hash: expected sha256: and 64 hexadecimal digits");
      }
    }
    try {
      var _ = Optional.ofNullable(token).map(BootstrapToken::parse);
    } catch (IllegalArgumentException invalid) {
      throw usageError("--token: " + invalid.getMessage());
    }
  }

  private void printSummary(ClusterSpec cluster) {
    out()
        .println(
            "This host is node "
                + cluster.network().node()
                + (cluster.hasControlPlane()
                    ? " and a control plane of the cluster. '"
                        + ProgramName.NAME
                        + " status' shows how many failures etcd tolerates."
                    : " of the cluster at %s. Run 'kontiki ctl get nodes' on the control plane to see it."
                        .formatted(cluster.network().server())));
  }
}
