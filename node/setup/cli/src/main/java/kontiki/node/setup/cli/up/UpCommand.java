package kontiki.node.setup.cli.up;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.base.cli.ClusterNames;
import kontiki.base.cli.DryRunFlag;
import kontiki.base.cli.Step;
import kontiki.base.tls.RsaKeys;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkModeWatcher;
import kontiki.node.setup.bootstrap.start.ClusterResizer;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.bootstrap.start.ControlPlaneWaitException;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StartRefusedException;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.HostDataLoss;
import kontiki.node.setup.cli.container.ClusterContainer;
import kontiki.node.setup.cli.container.ClusterContainerStarter;
import kontiki.node.setup.cli.container.ContainerFlags;
import kontiki.node.setup.cli.container.ContainerSettings;
import kontiki.node.setup.cli.options.ComponentFlags;
import kontiki.node.setup.cli.options.ExtraSansFlag;
import kontiki.node.setup.cli.options.IpFamilyFlag;
import kontiki.node.setup.cli.options.PodNetworkFlag;
import kontiki.node.setup.cli.options.ProxyModeFlag;
import kontiki.node.setup.cli.options.RegistryFlags;
import kontiki.node.setup.cli.options.VolumeDirFlag;
import kontiki.node.setup.host.network.ClusterSlotAllocator;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterContexts;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.SupervisorProcess;
import kontiki.orchestrator.client.ApiClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki up}: starts a cluster on this host. */
@Command(
    name = "up",
    description = {
      "Start a cluster on this host: etcd, a control plane, and nodes in network namespaces.",
      "Requires root, or --container. Restarts a stopped cluster; on a running one, only applies"
          + " the given settings."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " up                        one node, one etcd member",
      "  sudo " + ProgramName.IN_HELP + " up --nodes 3 --members 3  three of each",
      "  sudo " + ProgramName.IN_HELP + " up --nodes 2              add or remove nodes",
      "  sudo " + ProgramName.IN_HELP + " up --processes separate   one process per component",
      "  sudo " + ProgramName.IN_HELP + " up --gateway              serve Ingresses at 10.200.0.11",
      "  sudo " + ProgramName.IN_HELP + " up --isolated             no outbound network access",
      "  sudo " + ProgramName.IN_HELP + " up --cluster-name east    another cluster on this host",
      "  sudo " + ProgramName.IN_HELP + " up --kubelet-arg system-reserved=memory=1Gi",
      "  sudo "
          + ProgramName.IN_HELP
          + " up --yes                  install missing packages without asking",
      "  " + ProgramName.IN_HELP + " up --container                 in Docker or Podman",
      "",
      "'"
          + ProgramName.IN_HELP
          + " status' shows the components; 'sudo "
          + ProgramName.IN_HELP
          + " down' deletes the cluster and all its data."
    })
public final class UpCommand extends HostCommand {

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "The number of nodes (default: 1). An existing cluster adds nodes, or drains and removes"
              + " the last ones.")
  private @Nullable Integer nodes;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "The number of etcd members: 1 or 3 (default: 1).")
  private @Nullable Integer members;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Option(
      names = {ClusterNames.FLAG, "--name"},
      paramLabel = "NAME",
      converter = ClusterNames.Converter.class,
      description =
          "Run a separate cluster next to the default one, with its own CIDRs and ports, the"
              + " context kontiki-NAME, and its data in /var/lib/kontiki-clusters/NAME.")
  private @Nullable String name;

  @Option(
      names = "--processes",
      paramLabel = "MODE",
      description = {
        "shared: one process for the control plane and one per node (default).",
        "separate: one process per component."
      })
  private @Nullable String processes;

  @Option(
      names = "--gateway",
      description = "Serve Ingresses at the first node's address, 10.200.0.11. Pods keep running.")
  private boolean gateway;

  @Mixin private PodNetworkFlag podNetwork = new PodNetworkFlag();
  @Mixin private ProxyModeFlag proxyMode = new ProxyModeFlag();
  @Mixin private IpFamilyFlag ipFamily = new IpFamilyFlag();
  @Mixin private ComponentFlags components = new ComponentFlags();
  @Mixin private ExtraSansFlag extraSans = new ExtraSansFlag();
  @Mixin private ContainerFlags container = new ContainerFlags();
  @Mixin private ContainerSettings containerSettings = new ContainerSettings();
  @Mixin private RegistryFlags registries = new RegistryFlags();
  @Mixin private VolumeDirFlag volumeDir = new VolumeDirFlag();

  @Option(
      names = "--isolated",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = {
        "Give nodes and pods no route out of this host. An existing cluster keeps its mode;",
        "--isolated=false gives it outbound access."
      })
  private @Nullable Boolean isolated;

  @Option(
      names = "--yes",
      description =
          "Do not ask before installing missing packages, or before --nodes removes a node that"
              + " keeps the data of deleted PVCs.")
  private boolean yes;

  @Mixin private DryRunFlag dryRun = new DryRunFlag();

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    Optional<ClusterContainer> selected = container.select(name);
    if (selected.isPresent()) {
      var starter = new ClusterContainerStarter(selected.get(), containerSettings, out());
      dryRun.runOrPrint(starter.steps(container.innerArguments()), out());
      return 0;
    }
    proxyMode.check();
    registries.check();
    StepPrinter printer = new StepPrinter(out());
    ClusterStarter starter = new ClusterStarter(this, printer, yes);
    Path directory = ClusterLocator.dataDirectory(name, dataDirectory);
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return FAILED;
    }
    if (SystemdServiceControl.isInsideUnit() && SystemdServiceControl.isHandedOver()) {
      ClusterSpec prepared =
          ClusterLocator.find(directory)
              .orElseThrow(() -> new IOException("there is no cluster in " + directory));
      Step.runAll(registries.save(prepared));
      SupervisorProcess.replace(prepared);
      return 0;
    }
    try (HostLock _ = HostLock.await(printer::step)) {
      dryRun.runOrPrint(steps(directory, starter, printer), out());
    } catch (ControlPlaneWaitException timeout) {
      warn(String.valueOf(timeout.getMessage()));
    }
    return 0;
  }

  private void checkOptions() throws IOException {
    if (podNetwork.mode().equals(Optional.of(PodNetworkMode.NONE))) {
      throw usageError(
          "a single-host cluster cannot run another CNI plugin: for --pod-network none, use"
              + " 'kontiki init'");
    }
    extraSans.check();
    var _ = ipFamily.networkSpec();
    if (nodes != null && (nodes < 1 || nodes > ClusterNetworkDefaults.MAX_NODES)) {
      throw usageError("--nodes " + nodes + ": use 1 to " + ClusterNetworkDefaults.MAX_NODES);
    }
    if (members != null && members != 1 && members != 3) {
      throw usageError("--members " + members + ": use 1 or 3");
    }
    if (processes != null && !processes.equals("shared") && !processes.equals("separate")) {
      throw usageError("--processes " + processes + ": use shared or separate");
    }
  }

  private List<Step> steps(Path directory, ClusterStarter starter, StepPrinter printer)
      throws IOException, InterruptedException {
    Optional<ClusterSpec> existing = ClusterLocator.checkAndFind(name, directory);
    if (existing.isPresent()) {
      checkMatchesExisting(existing.get());
      ipFamily.check(existing.get());
    } else if (SystemdServiceControl.isInsideUnit()) {
      throw new IOException(UpMessages.missingAtBoot(directory));
    } else {
      // For the service account key and the admin's certificate.
      RsaKeys.prepare(2);
    }
    ClusterSpec base =
        existing.isPresent() ? withStartOptions(existing.get()) : newCluster(directory);
    ClusterSpec cluster =
        components.applyTo(
            withIsolation(proxyMode.applyTo(base.withNetwork(extraSans.applyTo(base.network())))));
    if (selectsContext(cluster)) {
      new ClusterContexts(cluster).check();
    }
    return existing.isPresent() && ClusterLocator.isStarted(cluster)
        ? updateSteps(existing.get(), cluster, starter, printer)
        : startSteps(cluster, existing.isPresent(), starter, printer);
  }

  private static boolean selectsContext(ClusterSpec cluster) {
    return !cluster.network().isHostNode() && !SystemdServiceControl.isInsideUnit();
  }

  private List<Step> updateSteps(
      ClusterSpec existing, ClusterSpec cluster, ClusterStarter starter, StepPrinter printer)
      throws IOException, InterruptedException {
    List<Step> steps = new ArrayList<>(volumeDir.steps(cluster, printer::step));
    steps.addAll(registries.save(cluster));
    boolean hasOtherChanges = !steps.isEmpty() || !cluster.equals(existing);
    List<Step> resize = resize(existing, printer);
    steps.addAll(resize);
    if (resize.isEmpty() || hasOtherChanges) {
      steps.add(starter.update(cluster, registries::hasChanged));
    }
    if (SystemdServiceControl.isInsideUnit()) {
      String effect = "Start the supervisor in kontiki.service.";
      steps.add(new Step("replace-supervisor", effect, () -> SupervisorProcess.replace(cluster)));
    }
    podNetwork.mode().ifPresent(mode -> steps.add(changePodNetwork(cluster, mode)));
    steps.addAll(components.publish(cluster));
    if (selectsContext(cluster)) {
      steps.add(
          steps.removeLast().andThen(new ClusterUpSequence(cluster, printer)::mergeKubeconfig));
    }
    steps.addAll(SystemdServiceControl.bindSteps(cluster));
    return steps;
  }

  /** Applies {@code --nodes}, or completes an interrupted removal. */
  private List<Step> resize(ClusterSpec cluster, StepPrinter printer)
      throws IOException, InterruptedException {
    int count = nodes == null ? cluster.nodes() : nodes;
    List<Step> steps = new ArrayList<>();
    if (!SystemdServiceControl.isInsideUnit()) {
      steps.addAll(new ClusterResizer(printer).steps(cluster, count));
    }
    if (count < cluster.nodes() && !steps.isEmpty() && !dryRun.isSet()) {
      List<String> removed =
          cluster.localNodes().stream().skip(count).map(LocalNode::name).toList();
      HostDataLoss.ofDeletedVolumes(cluster, removed).confirm(yes, err());
    }
    if (!steps.isEmpty()) {
      String result = "The cluster has " + count + (count == 1 ? " node." : " nodes.");
      steps.add(steps.removeLast().andThen(() -> out().println(result)));
    }
    return steps;
  }

  private List<Step> startSteps(
      ClusterSpec cluster, boolean exists, ClusterStarter starter, StepPrinter printer)
      throws IOException, InterruptedException {
    List<Step> steps = new ArrayList<>();
    steps.add(
        starter
            .preflight(cluster, exists)
            .andThen(() -> UpMessages.announce(cluster, exists, printer)));
    steps.add(ClusterUpSequence.writeSpec(cluster));
    steps.addAll(SystemdServiceControl.bindSteps(cluster));
    steps.addAll(registries.save(cluster));
    steps.addAll(volumeDir.steps(cluster, printer::step));
    steps.addAll(new ClusterUpSequence(cluster, printer).steps(this::tolerateInService));
    if (SystemdServiceControl.isInsideUnit()) {
      return steps;
    }
    podNetwork.mode().ifPresent(mode -> steps.add(changePodNetwork(cluster, mode)));
    steps.addAll(components.publish(cluster));
    List<Step> resize = resize(cluster, printer);
    if (resize.isEmpty()) {
      steps.add(
          steps.removeLast().andThen(() -> UpMessages.printNextSteps(cluster, printer, out())));
    }
    steps.addAll(resize);
    return steps;
  }

  /**
   * Under systemd, only warns: if this command failed, systemd would stop the supervisor, which is
   * still retrying. A container would likewise exit, and with it the API server that the operator
   * needs to remove the cause of a refusal.
   */
  private void tolerateInService(IOException failure) throws IOException {
    boolean needsOperator = failure instanceof StartRefusedException && ProgramName.isInContainer();
    if (!SystemdServiceControl.isInsideUnit() && !needsOperator) {
      throw failure;
    }
    warn("not ready yet: " + failure.getMessage());
  }

  /** Applies {@code --pod-network}. All nodes pick up the change within seconds. */
  private Step changePodNetwork(ClusterSpec cluster, PodNetworkMode mode) {
    return new Step(
        "set-pod-network",
        "Set the pod network mode to %s.".formatted(mode.flagValue()),
        () -> {
          try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster)) {
            PodNetworkModeWatcher.write(api, mode);
            out().println("Pod network mode: " + mode.flagValue());
          }
        });
  }

  private ClusterSpec newCluster(Path directory) throws IOException {
    ClusterSlot slot = name == null ? ClusterSlot.DEFAULT : ClusterSlotAllocator.allocate(name);
    NetworkSpec network = ipFamily.networkSpec().inSlot(slot);
    ClusterSpec created =
        ClusterSpec.create(
            directory,
            members == null ? 1 : members,
            nodes == null ? 1 : nodes,
            processes == null ? ProcessMode.SHARED : ProcessMode.of(processes),
            network,
            ExternalTrafficSettings.development(network));
    return (gateway ? created.withGateway() : created).withOutbound(true);
  }

  private ClusterSpec withIsolation(ClusterSpec cluster) {
    if (isolated == null) {
      return cluster;
    }
    if (cluster.network().isHostNode()) {
      throw usageError(
          "--isolated does not apply to a node set up by 'init' or 'join', which uses the host's"
              + " network");
    }
    return cluster.withOutbound(!isolated);
  }

  /** Applies {@code --gateway}, and {@code --processes} if the cluster is stopped. */
  private ClusterSpec withStartOptions(ClusterSpec existing) throws IOException {
    ClusterSpec updated = ClusterStarter.isRunning(existing) ? existing : withProcesses(existing);
    return gateway ? ClusterStarter.withGateway(updated) : updated;
  }

  private ClusterSpec withProcesses(ClusterSpec existing) {
    if (processes != null) {
      return existing.withProcesses(ProcessMode.of(processes));
    }
    return existing.processes() == ProcessMode.UNSPECIFIED
        ? existing.withProcesses(ProcessMode.SHARED)
        : existing;
  }

  private void checkMatchesExisting(ClusterSpec existing) throws IOException {
    if (podNetwork.mode().isPresent() && !existing.hasControlPlane()) {
      throw new IOException(
          "--pod-network applies to the whole cluster: set it on a control plane");
    }
    if (nodes != null && nodes != existing.nodes() && existing.network().isHostNode()) {
      throw new IOException(
          "--nodes does not apply to a host set up by 'init' or 'join': add a node with 'join'. To"
              + " remove this one, "
              + existing.teardownAdvice());
    }
    if (members != null && members != existing.members()) {
      throw new IOException(
          ("the cluster in %s has --members %s, which cannot be changed: omit the flag, or"
                  + " start another cluster with --cluster-name. To start over, %s")
              .formatted(existing.dataDirectory(), existing.members(), existing.teardownAdvice()));
    }
    ProcessMode current =
        existing.processes() == ProcessMode.UNSPECIFIED
            ? ProcessMode.SEPARATE
            : existing.processes();
    if (processes != null
        && current != ProcessMode.of(processes)
        && ClusterStarter.isRunning(existing)) {
      throw ClusterStarter.mustStop(existing, "with --processes " + current.flagValue().orElse(""));
    }
  }
}
