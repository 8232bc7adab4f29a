package kontiki.node.host.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import kontiki.node.host.ErrorFormatter;
import kontiki.node.host.HostCommand;
import kontiki.node.host.Main;
import kontiki.node.host.bringup.HostLock;
import kontiki.node.host.bringup.StepPrinter;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.cluster.ClusterNetworkDefaults;
import kontiki.node.host.cluster.ClusterSlot;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.HostClusters;
import kontiki.node.host.cluster.ProcessMode;
import kontiki.node.host.cluster.ProgramName;
import kontiki.node.host.cluster.UserKubeconfig;
import kontiki.node.host.machine.NodeBridgeNetwork;
import kontiki.node.host.machine.PreflightChecks;
import kontiki.node.host.service.SystemdServiceControl;
import kontiki.node.host.supervise.ClusterLocator;
import kontiki.node.host.teardown.ClusterTeardown;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki down}: stops the cluster on this host and removes it. */
@Command(
    name = "down",
    mixinStandardHelpOptions = true,
    description = {
      "Stop the cluster and delete all its data, including volumes. Pods get SIGTERM and their",
      "grace period first. Also removes its network, mounts, cgroups and kubeconfig context.",
      "Also works on a partly created or crashed cluster. Requires root."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " down",
      "  sudo " + ProgramName.IN_HELP + " down --name east   delete only the cluster east",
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

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path directory = dataDir.possibleDirectory();
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return Main.FAILED;
    }
    if (gracePeriod < 0) {
      throw usageError("--grace-period must be 0 or more");
    }
    StepPrinter printer = new StepPrinter(out());
    if (SystemdServiceControl.isInsideUnit() && !unitStopsCluster(directory, printer)) {
      return 0;
    }
    try (HostLock _ = HostLock.await(printer::step)) {
      Optional<ClusterSpec> existing = ClusterLocator.find(directory);
      if (existing.isPresent()) {
        // If this cluster is stopped, another one may have taken its namespaces and interfaces.
        ClusterLocator.checkNoOtherCluster(existing.get().dataDirectory());
        return tearDown(existing.get(), printer);
      } else if (dataDir.hasName()) {
        printNothingToDo(directory);
      } else {
        tearDownWithoutSpec(directory, printer);
      }
    }
    return 0;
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
    ClusterSlot slot = cluster.slot();
    if (!slot.isNamed()) {
      SystemdServiceControl.stopUnit();
    }
    ClusterTeardown teardown = new ClusterTeardown(cluster, printer::step);
    teardown.run(gracePeriod);
    boolean isContextRemoved =
        cluster.kubeconfig().isEmpty() || removeContext(slot, cluster.kubeconfig().get());
    if (isContextRemoved && cluster.kubeconfig().isPresent()) {
      String state = keepData ? " is no longer in " : " removed from ";
      printer.step("context " + slot.context() + state + cluster.kubeconfig().get());
    }
    teardown.removeFiles(keepData);
    String up = slot.command("up") + HostClusters.LOCAL.dataDirFlag(cluster);
    out()
        .println(
            keepData
                ? "%s is stopped; '%s' starts it again."
                    .formatted(cluster.network().isHostNode() ? "This node" : "The cluster", up)
                : "The cluster is removed.");
    boolean podsFailed = reportProblems(teardown.podFailures());
    return isContextRemoved && !podsFailed ? 0 : Main.FAILED;
  }

  /** Removes the context. A corrupt kubeconfig is reported but does not stop the teardown. */
  private boolean removeContext(ClusterSlot slot, Path kubeconfig) {
    try {
      new UserKubeconfig(kubeconfig)
          .remove(slot.context(), HostClusters.LOCAL.contextsExcept(slot));
      return true;
    } catch (IOException failure) {
      err()
          .println(
              "error: cannot remove the context "
                  + slot.context()
                  + ": "
                  + ErrorFormatter.text(failure));
      return false;
    }
  }

  /** Cleans up when there is no cluster spec: removes the node network if Kontiki created it. */
  private void tearDownWithoutSpec(Path directory, StepPrinter printer)
      throws IOException, InterruptedException {
    ClusterLocator.checkDataDirectory(directory);
    // The resources on this host may belong to a cluster in another data directory.
    ClusterLocator.checkNoOtherCluster(directory);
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
      new ClusterTeardown(placeholder, printer::step).run();
    } else if (Files.exists(ClusterDataDirLayout.ACTIVE_SPEC)) {
      // An earlier run was interrupted after it had removed the nodes' network.
      ClusterTeardown.restoreHost(ClusterSlot.DEFAULT, printer::step);
      printer.step("the host's network settings are restored");
    } else {
      printNothingToDo(directory);
    }
    Files.deleteIfExists(ClusterDataDirLayout.ACTIVE_SPEC);
  }

  private void printNothingToDo(Path directory) throws IOException {
    out().println("There is no cluster in " + directory + "; nothing to do.");
    ClusterFlags.otherClusters(directory).ifPresent(out()::println);
  }
}
