package kontiki.node.setup.bootstrap.start;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.base.ReleaseRecord;
import kontiki.base.cli.Step;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.bootstrap.teardown.ClusterTeardown;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.containerd.StandardPaths;
import kontiki.node.setup.host.firewall.FirewallAdvice;
import kontiki.node.setup.host.firewall.HostFirewallAllowRules;
import kontiki.node.setup.host.network.NodeBridgeNetwork;
import kontiki.node.setup.host.outbound.NodeOutboundNatConfigurer;
import kontiki.node.setup.host.outbound.NodeResolvConf;
import kontiki.node.setup.host.processes.ClusterCgroups;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.VolumeDirectory;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.KubeletConfigDirectory;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.node.setup.supervisor.CertificateValidityCheck;
import kontiki.node.setup.supervisor.ClusterContexts;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.DatastorePresence;
import kontiki.node.setup.supervisor.SupervisorProcess;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;

/**
 * The steps that create a cluster, restart a stopped one, or finish an interrupted start. They
 * prepare certificates, network and images in parallel, start the supervisor, and wait until every
 * node is Ready. Used once.
 */
public final class ClusterUpSequence {
  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;
  private final StepPrinter printer;
  private @Nullable SupervisorProcess supervisor;
  private Instant readySince = Instant.EPOCH;
  private boolean hasContext;

  public ClusterUpSequence(ClusterSpec spec, StepPrinter printer) {
    this.spec = spec;
    this.layout = spec.layout();
    this.printer = printer;
  }

  /** Returns the step that precedes all others, so that a partly created cluster is recognized. */
  public static Step writeSpec(ClusterSpec spec) {
    return new Step(
        "write-spec",
        "Write %s.".formatted(spec.layout().spec()),
        () -> {
          lastRelease(spec.layout()).requireReadable(spec.dataDirectory());
          Files.createDirectories(spec.dataDirectory());
          spec.write(spec.layout().spec());
        });
  }

  /** Returns the record of the release whose supervisor has last run on this data directory. */
  public static ReleaseRecord lastRelease(ClusterDataDirLayout layout) {
    return new ReleaseRecord(layout.root().resolve("release"));
  }

  /** Handles the case where the supervisor is running but the cluster does not become ready. */
  public interface NotReadyHandler {
    /** Fails the command. */
    NotReadyHandler FAIL =
        failure -> {
          throw failure;
        };

    void handle(IOException failure) throws IOException;
  }

  /** Returns the steps that follow {@link #writeSpec}. */
  public List<Step> steps(NotReadyHandler notReady) {
    boolean isRestart = Files.exists(layout.spec());
    Path activeSpec = HostClusters.LOCAL.activeSpec(spec.slot());
    List<Step> steps = new ArrayList<>();
    steps.add(
        new Step(
            "activate",
            "Write %s, and stop an earlier supervisor.".formatted(activeSpec),
            () -> activate(activeSpec, isRestart)));
    if (isRestart) {
      String effect =
          "If the network is incomplete, remove the processes and mounts that are left.";
      steps.add(new Step("clean-up", effect, this::cleanUpLeftovers));
    }
    steps.add(
        steps.removeLast().andThen(() -> new VolumeDirectory(layout).apply(spec, printer::step)));
    steps.add(
        new Step(
            "start-supervisor",
            "Start the supervisor, which waits for the next steps.",
            () -> supervisor = SupervisorProcess.start(spec)));
    steps.add(
        new Step(
            "create-credentials",
            "Create the missing certificates in %s, and the kubeconfigs.".formatted(layout.pki()),
            this::createCertificates));
    if (spec.runsNodes()) {
      steps.addAll(nodeSteps());
    }
    String context =
        spec.network().isHostNode()
            ? ""
            : " add the context %s to your kubeconfig,".formatted(spec.slot().context());
    steps.add(
        new Step(
            "start-components",
            "Start the components,%s and wait until the nodes are Ready.".formatted(context),
            () -> startComponents(notReady)));
    steps.add(steps.removeLast().andThen(() -> ProgressMarker.START.clear(layout)));
    return steps;
  }

  private List<Step> nodeSteps() {
    boolean isHostNode = spec.network().isHostNode();
    String network =
        isHostNode
            ? "Set the sysctls for forwarding, and add a route to " + spec.network().serviceCidr()
            : "Create the nodes' network namespaces, and the interface "
                + spec.slot().hostLink()
                + (spec.outbound() ? " with NAT and IP forwarding" : "");
    String links = isHostNode ? ", and add files to /var/lib/kubelet, /run and /opt/cni" : "";
    return List.of(
        new Step(
                "create-network",
                network + ". Add iptables rules if the host drops by default.",
                this::createNetwork)
            .inParallel(),
        new Step(
                "build-images",
                "Write the built-in images to %s.".formatted(layout.images()),
                () -> ContainerdSetup.buildImages(layout))
            .inParallel(),
        new Step(
            "configure-nodes",
            "Configure containerd, create the cgroup %s%s.".formatted(spec.slot().cgroup(), links),
            this::configureNodes));
  }

  private void activate(Path activeSpec, boolean isRestart) throws IOException {
    DatastorePresence.check(spec);
    if (isRestart
        && !SystemdServiceControl.isInsideUnit()
        && ClusterLocator.supervisor(spec).isPresent()) {
      // A new supervisor would restart all processes of another release at once.
      ClusterReconfigurer.requireSupported(spec);
    }
    ProgressMarker.START.set(layout);
    Files.createDirectories(layout.temporary());
    Files.createDirectories(layout.logs());
    Files.createDirectories(activeSpec.resolveSibling(""));
    spec.write(activeSpec);
    if (isRestart) {
      SupervisorProcess.stop(spec);
    }
  }

  private void configureNodes() throws IOException {
    for (LocalNode localNode : spec.localNodes()) {
      ContainerdSetup.configure(layout, localNode.name());
    }
    new StandardPaths(spec).create().forEach(problem -> printer.step("warning: " + problem));
    ClusterCgroups.setCpuWeight(spec.slot());
  }

  private void startComponents(NotReadyHandler notReady) throws IOException, InterruptedException {
    try (SupervisorProcess started = Objects.requireNonNull(supervisor)) {
      started.begin();
      try {
        new ReadinessWaiter(spec, PkiDirectory.open(layout.pki()), printer, readySince)
            .await(this::addContext);
      } catch (ControlPlaneWaitException waiting) {
        // This host has done its part.
        ProgressMarker.START.clear(layout);
        notReady.handle(waiting);
      } catch (IOException failure) {
        notReady.handle(failure);
      }
      // The handler may have tolerated an API server that has not responded yet.
      addContext();
    }
  }

  private void addContext() throws IOException {
    if (!spec.network().isHostNode() && !hasContext) {
      mergeKubeconfig();
      hasContext = true;
    }
  }

  /** Leaves out the nodes that are being added, whose network may be missing or incomplete. */
  private ClusterSpec withoutNewNodes() {
    int count = spec.nodes();
    while (count > 1 && !ContainerdSetup.isConfigured(layout, spec.slot().nodeName(count))) {
      count--;
    }
    return spec.withNodes(count);
  }

  /**
   * Removes stale state. An incomplete network means that the host has rebooted, so nothing on it
   * can be kept. Images are kept, and containerd finds its containers stopped.
   */
  private void cleanUpLeftovers() throws IOException, InterruptedException {
    boolean isComplete = NodeBridgeNetwork.isComplete(withoutNewNodes());
    if (!isComplete || new ClusterProcessFinder(spec.id()).all().isEmpty()) {
      // The Nodes still have the status from before the restart.
      readySince = Instant.now();
    }
    if (isComplete) {
      return;
    }
    // A new host gets here too, if an earlier command has written the spec.
    boolean ranBefore =
        spec.localNodes().stream()
            .anyMatch(node -> ContainerdSetup.isConfigured(layout, node.name()));
    new ClusterTeardown(spec, ranBefore ? what -> printer.step("cleared: " + what) : _ -> {}).run();
    for (LocalNode localNode : spec.localNodes()) {
      Path runtimeDirectory = layout.runtimeDirectory(localNode.name());
      DirectoryTrees.delete(runtimeDirectory.resolve("state"));
      DirectoryTrees.delete(runtimeDirectory.resolve("runc"));
      DirectoryTrees.delete(layout.cniData(localNode.name()));
      // No pod starts without this file, and the proxy writes it once NetworkPolicies are enforced
      // again.
      DirectoryTrees.delete(layout.cniConfiguration(localNode.name()));
    }
  }

  /**
   * Reissues expired or missing certificates while the cluster is running; components reload the
   * files automatically.
   *
   * @return whether any certificate was issued
   */
  public boolean renewCertificates() throws IOException {
    Map<Path, FileTime> before = certificateTimes();
    PkiDirectory pki = prepareCredentials();
    if (certificateTimes().equals(before)) {
      // 'kontiki pki' may have reissued the kubeconfig's client certificate.
      new ClusterContexts(spec).renew(new KubeconfigGenerator(pki, spec.network()));
      return false;
    }
    printer.step("reissued certificates in " + layout.pki());
    if (!spec.network().isHostNode()) {
      mergeKubeconfig();
    }
    return true;
  }

  private Map<Path, FileTime> certificateTimes() throws IOException {
    Map<Path, FileTime> times = new TreeMap<>();
    try (Stream<Path> files = Files.walk(layout.pki())) {
      for (Path file : files.filter(one -> one.toString().endsWith(".crt")).toList()) {
        times.put(file, Files.getLastModifiedTime(file));
      }
    }
    return times;
  }

  /**
   * Creates missing or outdated certificates, all kubeconfigs and the kubelets' defaults. A worker
   * keeps the certificates it received when it joined.
   */
  public PkiDirectory prepareCredentials() throws IOException {
    if (spec.hasControlPlane()
        ? spec.joined().isPresent() && ProgressMarker.JOIN.isSet(layout)
        : !ClusterLocator.hasJoined(spec)) {
      throw new IOException(
          "this host has not joined its cluster yet: run '%s join' again, with a token"
              .formatted(ProgramName.NAME));
    }
    PkiDirectory pki =
        spec.hasControlPlane()
            ? CertificatePlanner.issue(spec, InstantSource.system())
            : PkiDirectory.open(layout.pki());
    if (spec.hasControlPlane()) {
      SecretEncryptionKeys.ensure(spec);
    }
    new KubeconfigGenerator(pki, spec.network()).write(spec);
    if (!spec.network().isHostNode()) {
      NodeResolvConf.write(spec);
    }
    if (spec.slot().isNamed()) {
      ClusterSpec.writeAtomically(layout.etcdEndpoint(), spec.etcdEndpoints().getFirst() + "\n");
    }
    for (LocalNode localNode : spec.localNodes()) {
      ContainerdSetup.ensureStreamingCertificate(layout, localNode.name());
      new KubeletConfigDirectory(spec, localNode.name()).prepare();
    }
    return pki;
  }

  private void createCertificates() throws IOException {
    Optional<String> problem = CertificateValidityCheck.problem(spec, Instant.now());
    if (problem.isPresent()) {
      printer.step("warning: " + problem.get());
    } else {
      for (LocalNode localNode : spec.localNodes()) {
        ContainerdSetup.deletePostdatedStreamingCertificate(layout, localNode.name());
      }
    }
    var _ = prepareCredentials();
    printer.step("certificates and kubeconfigs are in " + layout.pki());
    if (spec.hasControlPlane() && SecretEncryptionKeys.isEncryptionOff(layout.pki())) {
      printer.step(SecretEncryptionKeys.UNENCRYPTED_HINT);
    }
  }

  private void createNetwork() throws IOException {
    NetworkSpec networkSpec = spec.network();
    ClusterSpec earlier = withoutNewNodes();
    if (networkSpec.isHostNode() || !NodeBridgeNetwork.isComplete(earlier)) {
      NodeBridgeNetwork.build(spec);
    } else {
      for (LocalNode added : spec.localNodes().subList(earlier.nodes(), spec.nodes())) {
        NodeBridgeNetwork.addNode(spec, added);
      }
    }
    for (String chain : HostFirewallAllowRules.allow(spec)) {
      printer.step(chain + " drops by default: added rules for the cluster's own traffic");
    }
    if (!networkSpec.isHostNode()) {
      NodeOutboundNatConfigurer.apply(spec);
      checkFirewall();
    }
    printer.step(
        networkSpec.isHostNode()
            ? "network is prepared: pods %s, services %s"
                .formatted(networkSpec.podCidr(), networkSpec.serviceCidr())
            : "network is built: bridge "
                + ClusterNetworkDefaults.BRIDGE
                + ", nodes "
                + String.join(", ", spec.localNodes().stream().map(LocalNode::name).toList())
                + (spec.outbound() ? ", with outbound access" : ", isolated"));
  }

  /** Fails early if a firewall blocks the nodes from the API server's port. */
  private void checkFirewall() throws IOException {
    List<FirewallAdvice> advice = FirewallAdvice.internal(spec);
    if (advice.isEmpty()) {
      return;
    }
    String node = "--net=" + NodeBridgeNetwork.namespace(spec.localNodes().getFirst().name());
    String port = Integer.toString(spec.network().serverPort());
    CommandRunner.Result probe =
        CommandRunner.tryRun(
            "",
            List.of("nsenter", node, "busybox", "nc", "-w", "2", spec.network().address(), port));
    // Before the API server listens, an open port refuses the connection.
    if (probe.errors().matches("(?s).*(timed out|No route to host|Permission denied).*")) {
      throw new IOException(
          "the host's firewall blocks the nodes from the API server: run the commands in the"
              + " warning above, then '"
              + spec.slot().command("up")
              + "' again");
    }
  }

  /** Makes the cluster's context the caller's current one, unless the caller is systemd. */
  public void mergeKubeconfig() throws IOException {
    KubeConfig admin =
        new KubeconfigGenerator(PkiDirectory.open(layout.pki()), spec.network()).admin();
    if (SystemdServiceControl.isInsideUnit()) {
      new ClusterContexts(spec).restore(admin, printer::step);
    } else {
      new ClusterContexts(spec).select(admin, printer::step);
    }
  }
}
