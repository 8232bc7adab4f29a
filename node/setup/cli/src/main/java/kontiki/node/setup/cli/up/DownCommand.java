package kontiki.node.setup.cli.up;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import kontiki.base.cli.DryRunFlag;
import kontiki.base.cli.ErrorFormatter;
import kontiki.base.cli.Step;
import kontiki.base.cli.YesFlag;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.bootstrap.teardown.ClusterFileRemover;
import kontiki.node.setup.bootstrap.teardown.ClusterTeardown;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.HostDataLoss;
import kontiki.node.setup.cli.container.ClusterContainer;
import kontiki.node.setup.cli.container.ClusterContainerTeardown;
import kontiki.node.setup.cli.container.ContainerFlags;
import kontiki.node.setup.cli.options.ClusterFlags;
import kontiki.node.setup.host.network.NodeBridgeNetwork;
import kontiki.node.setup.host.packages.SystemPackages;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterContexts;
import kontiki.node.setup.supervisor.ClusterLocator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki down}: stops the cluster on this host and removes it. */
@Command(
    name = "down",
    description = {
      "Stop the cluster and delete all its data, including volumes. It lists what would be lost,",
      "and asks first. Pods get SIGTERM and their grace period.",
      "Also removes the cluster's network, mounts, cgroups and kubeconfig context.",
      "Also works on a partly created or crashed cluster. Requires root, or --container."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " down",
      "  sudo " + ProgramName.IN_HELP + " down --yes         do not ask, as in a script",
      "  sudo " + ProgramName.IN_HELP + " down --dry-run     show the steps, and run none",
      "  " + ProgramName.IN_HELP + " down --container        delete the one in Docker or Podman",
      "  sudo " + ProgramName.IN_HELP + " down --cluster-name east   delete only the cluster east",
      "  sudo "
          + ProgramName.IN_HELP
          + " down --keep-data   keep objects, volumes and images for the next 'up'"
    })
public final class DownCommand extends HostCommand {

  @Mixin private ClusterFlags dataDir = new ClusterFlags();

  @Option(
      names = "--keep-data",
      description = "Keep objects, certificates, volumes and images for the next 'up'.")
  private boolean keepData;

  @Option(
      names = "--grace-period",
      paramLabel = "SECONDS",
      description =
          "The longest grace period for any pod; 0 kills pods immediately (default: each pod's own"
              + " grace period).")
  private long gracePeriod = Long.MAX_VALUE;

  @Mixin private ContainerFlags container = new ContainerFlags();
  @Mixin private DryRunFlag dryRun = new DryRunFlag();
  @Mixin private YesFlag yes = new YesFlag();

  private boolean hasFailed;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (gracePeriod < 0) {
      throw usageError("--grace-period must be 0 or more");
    }
    Optional<ClusterContainer> selected = container.select(dataDir.name());
    if (selected.isPresent()) {
      List<Step> steps =
          ClusterContainerTeardown.steps(selected.get(), keepData, gracePeriod, this);
      if (deletesData()) {
        ClusterContainerTeardown.loss(selected.get()).confirm(yes.isSet(), err());
      }
      dryRun.runOrPrint(steps, out());
      return 0;
    }
    Path directory = dataDir.possibleDirectory();
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return FAILED;
    }
    StepPrinter printer = new StepPrinter(out());
    if (!dryRun.isSet()
        && SystemdServiceControl.isInsideUnit()
        && !unitStopsCluster(directory, printer)) {
      return 0;
    }
    try (HostLock _ = HostLock.await(printer::step)) {
      if (!dryRun.isSet()) {
        SystemPackages.cleanUp();
      }
      Optional<ClusterSpec> partlyDeleted =
          ClusterLocator.findPartlyDeleted(directory)
              .filter(cluster -> !keepData && !cluster.network().isHostNode())
              .filter(
                  cluster -> !dataDir.hasName() || cluster.slot().name().equals(dataDir.name()));
      Optional<ClusterSpec> existing = ClusterLocator.find(directory);
      if (partlyDeleted.isPresent()) {
        confirm(partlyDeleted.get());
        Step last = new ClusterFileRemover(partlyDeleted.get(), printer::step).data();
        if (dryRun.runOrPrint(List.of(last), out())) {
          out().println("The cluster is removed.");
        }
      } else if (existing.isPresent()) {
        // If this cluster is stopped, another one may have taken its namespaces and interfaces.
        ClusterLocator.checkNoOtherCluster(existing.get().dataDirectory());
        return tearDown(existing.get(), printer);
      } else {
        tearDownWithoutSpec(directory, printer);
      }
    }
    return 0;
  }

  private boolean deletesData() {
    return !keepData && !dryRun.isSet();
  }

  private void confirm(ClusterSpec cluster) throws IOException, InterruptedException {
    if (deletesData()) {
      if (!yes.isSet()) {
        err().println("To stop the cluster and keep its data, add --keep-data.");
      }
      HostDataLoss.ofDataDirectory(cluster).confirm(yes.isSet(), err());
    }
  }

  /** systemd runs this command whenever the supervisor has stopped, also for a restart. */
  private static boolean unitStopsCluster(Path directory, StepPrinter printer) throws IOException {
    if (SystemdServiceControl.isHandedOver()) {
      return false;
    }
    SystemdServiceControl.StopReason reason = SystemdServiceControl.stopReason();
    if (reason == SystemdServiceControl.StopReason.RESTART) {
      ClusterLocator.find(directory)
          .ifPresent(one -> new ClusterTeardown(one, printer::step).stopComponents());
    }
    return reason == SystemdServiceControl.StopReason.STOP;
  }

  private int tearDown(ClusterSpec cluster, StepPrinter printer)
      throws IOException, InterruptedException {
    if (cluster.network().isHostNode() && !keepData) {
      throw new IOException(
          "this host is part of a cluster: 'down --keep-data' stops it until the next 'up', and '"
              + ProgramName.NAME
              + " reset' deletes its data, including volumes");
    }
    confirm(cluster);
    ClusterSlot slot = cluster.slot();
    List<Step> steps = new ArrayList<>();
    if (!slot.isNamed()) {
      steps.add(SystemdServiceControl.stopStep());
    }
    ClusterTeardown teardown = new ClusterTeardown(cluster, printer::step);
    steps.addAll(teardown.stopSteps(gracePeriod));
    Set<Path> kubeconfigs = new ClusterContexts(cluster).files();
    // A shutdown, or 'systemctl stop', changes no user's kubeconfig.
    if (!kubeconfigs.isEmpty() && !SystemdServiceControl.isInsideUnit()) {
      String names = kubeconfigs.stream().map(Path::toString).collect(Collectors.joining(", "));
      steps.add(
          new Step(
              "remove-context",
              "Remove the context %s from %s.".formatted(slot.context(), names),
              () -> removeContext(cluster, printer)));
    }
    var files = new ClusterFileRemover(cluster, printer::step);
    steps.addAll(keepData ? List.of(files.temporaryFiles()) : files.allFiles());
    boolean isLink = Files.isSymbolicLink(cluster.dataDirectory());
    if (!dryRun.runOrPrint(steps, out())) {
      return 0;
    }
    String up = slot.command("up") + HostClusters.LOCAL.dataDirFlag(cluster);
    out()
        .println(
            keepData
                ? "%s is stopped; '%s' starts it again."
                    .formatted(cluster.network().isHostNode() ? "This node" : "The cluster", up)
                : isLink
                    ? "The cluster is stopped, and the link to its data is removed."
                    : "The cluster is removed.");
    return reportProblems(teardown.podFailures()) || hasFailed ? FAILED : 0;
  }

  /** Removes the context. A corrupt kubeconfig is reported but does not stop the teardown. */
  private void removeContext(ClusterSpec cluster, StepPrinter printer) {
    try {
      new ClusterContexts(cluster).remove(printer::step);
    } catch (IOException failure) {
      err().println(ErrorFormatter.format(failure));
      hasFailed = true;
    }
  }

  /** Cleans up when there is no cluster spec: removes the node network if Kontiki created it. */
  private void tearDownWithoutSpec(Path directory, StepPrinter printer)
      throws IOException, InterruptedException {
    List<Step> steps = dataDir.hasName() ? new ArrayList<>() : networkSteps(directory, printer);
    ClusterFileRemover.leftovers(directory, printer::step).ifPresent(steps::add);
    String name = dataDir.name();
    if (steps.isEmpty() && name != null) {
      throw ClusterLocator.unknownNameError(name, directory);
    } else if (steps.isEmpty()) {
      out().println("There is no cluster in " + directory + "; nothing to do.");
      ClusterFlags.otherClusters(directory).ifPresent(out()::println);
    } else if (dryRun.runOrPrint(steps, out()) && !dataDir.hasName()) {
      Files.deleteIfExists(ClusterDataDirLayout.ACTIVE_SPEC);
    }
  }

  private static List<Step> networkSteps(Path directory, StepPrinter printer) throws IOException {
    ClusterLocator.checkDataDirectory(directory);
    // The resources on this host may belong to a cluster in another data directory.
    ClusterLocator.checkNoOtherCluster(directory);
    List<Step> steps = new ArrayList<>();
    if (NodeBridgeNetwork.isOwnedByKontiki()) {
      ClusterSpec placeholder =
          new ClusterSpec(
              UUID.randomUUID().toString(),
              ClusterSpec.localMachineId(),
              directory,
              1,
              ClusterNetworkDefaults.MAX_NODES,
              ProcessMode.UNSPECIFIED,
              Optional.empty());
      steps.addAll(new ClusterTeardown(placeholder, printer::step).stopSteps(Long.MAX_VALUE));
    } else if (Files.exists(ClusterDataDirLayout.ACTIVE_SPEC)) {
      // An earlier run was interrupted after it had removed the nodes' network.
      steps.add(
          new Step(
              "restore-host",
              "Delete the cluster's firewall rules, and restore the sysctls.",
              () -> {
                ClusterTeardown.restoreHost(ClusterSlot.DEFAULT, printer::step);
                printer.step("the host's network settings are restored");
              }));
    }
    return steps;
  }
}
