package kontiki.node.setup.bootstrap.start;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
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
import kontiki.node.setup.host.system.DirectoryTrees;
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
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.node.setup.spec.UserKubeconfig;
import kontiki.node.setup.supervisor.CertificateValidityCheck;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.SupervisorProcess;
import kontiki.pki.ca.PkiDirectory;

/**
 * Creates a cluster or restarts a stopped one. Prepares certificates, network and images in
 * parallel, starts the supervisor, and waits until every node is Ready.
 */
public final class ClusterUpSequence {

  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;
  private final StepPrinter printer;

  public ClusterUpSequence(ClusterSpec spec, StepPrinter printer) {
    this.spec = spec;
    this.layout = spec.layout();
    this.printer = printer;
  }

  /** Starts the cluster and returns when every node is Ready. */
  public void run() throws IOException, InterruptedException {
    run(failure -> {
      throw failure;
    });
  }

  /** Handles the case where the supervisor is running but the cluster does not become ready. */
  public interface NotReadyHandler {
    void handle(IOException failure) throws IOException;
  }

  /** Starts the cluster, but tolerates it not becoming ready; the supervisor keeps retrying. */
  public void run(NotReadyHandler notReady) throws IOException, InterruptedException {
    Files.createDirectories(layout.temporary());
    Files.createDirectories(layout.logs());
    Files.createDirectories(Objects.requireNonNull(ClusterDataDirLayout.ACTIVE_SPEC.getParent()));
    boolean isNew = !Files.exists(layout.spec());
    spec.write(layout.spec());
    spec.write(HostClusters.LOCAL.activeSpec(spec.slot()));
    Instant readySince = Instant.EPOCH;
    if (!isNew && !NodeBridgeNetwork.isComplete(withoutNewNodes())) {
      cleanUpLeftovers();
      // The Nodes still have the status from before the restart.
      readySince = Instant.now();
    }
    try (SupervisorProcess supervisor = SupervisorProcess.start(spec);
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<Path>> images = executor.submit(() -> ContainerdSetup.buildImages(layout));
      Future<PkiDirectory> pki = executor.submit(this::createCertificates);
      Future<Void> network = executor.submit(this::createNetwork);
      PkiDirectory certificates = result(pki);
      result(network);
      for (LocalNode localNode : spec.localNodes()) {
        ContainerdSetup.configure(layout, localNode.name());
      }
      new StandardPaths(spec).create().forEach(problem -> printer.step("warning: " + problem));
      ClusterCgroups.setCpuWeight(spec.slot());
      supervisor.begin();
      try {
        new ReadinessWaiter(spec, certificates, printer, readySince).await(images);
      } catch (IOException failure) {
        notReady.handle(failure);
      }
      if (!spec.network().isHostNode()) {
        mergeKubeconfig(certificates);
      }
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
    // A new host gets here too, because 'join' and 'restore' write the spec first.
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
      if (spec.kubeconfig().isPresent()) {
        new UserKubeconfig(spec.kubeconfig().get())
            .renew(new KubeconfigGenerator(pki, spec.network()).admin());
      }
      return false;
    }
    printer.step("reissued certificates in " + layout.pki());
    if (!spec.network().isHostNode()) {
      mergeKubeconfig(pki);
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
    if (!spec.hasControlPlane() && !ClusterLocator.hasJoined(spec)) {
      throw new IOException(
          "this host has not joined its cluster yet: run '"
              + ProgramName.NAME
              + " join' again, with a token");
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

  private PkiDirectory createCertificates() throws IOException {
    Optional<String> problem = CertificateValidityCheck.problem(spec, Instant.now());
    if (problem.isPresent()) {
      printer.step("warning: " + problem.get());
    } else {
      for (LocalNode localNode : spec.localNodes()) {
        ContainerdSetup.deletePostdatedStreamingCertificate(layout, localNode.name());
      }
    }
    PkiDirectory pki = prepareCredentials();
    printer.step("certificates and kubeconfigs are in " + layout.pki());
    if (spec.hasControlPlane() && SecretEncryptionKeys.isEncryptionOff(layout.pki())) {
      printer.step(SecretEncryptionKeys.UNENCRYPTED_HINT);
    }
    return pki;
  }

  private Void createNetwork() throws IOException {
    if (!spec.runsNodes()) {
      return null;
    }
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
            ? "network is prepared: pods "
                + networkSpec.podCidr()
                + ", services "
                + networkSpec.serviceCidr()
            : "network is built: bridge "
                + ClusterNetworkDefaults.BRIDGE
                + ", nodes "
                + String.join(", ", spec.localNodes().stream().map(LocalNode::name).toList())
                + (spec.outbound() ? ", with outbound access" : ", isolated"));
    return null;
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

  private void mergeKubeconfig(PkiDirectory pki) throws IOException {
    Path file = UserKubeconfig.locate();
    ClusterSpec withFile = spec.withKubeconfig(file);
    withFile.write(layout.spec());
    withFile.write(HostClusters.LOCAL.activeSpec(spec.slot()));
    new UserKubeconfig(file)
        .merge(
            new KubeconfigGenerator(pki, spec.network()).admin(),
            HostClusters.LOCAL.contextsExcept(spec.slot()));
    printer.step("context " + spec.slot().context() + " is in " + file);
  }

  /** Returns a task's result, or rethrows its original exception. */
  static <T> T result(Future<T> task) throws IOException, InterruptedException {
    try {
      return task.get();
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw new IOException("a step failed", failed);
      }
    }
  }
}
