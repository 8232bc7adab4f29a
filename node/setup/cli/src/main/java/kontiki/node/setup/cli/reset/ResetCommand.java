package kontiki.node.setup.cli.reset;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.base.cli.ConfirmationPrompt;
import kontiki.base.cli.DryRunFlag;
import kontiki.base.cli.Step;
import kontiki.base.cli.YesFlag;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneRemover;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.bootstrap.teardown.ClusterFileRemover;
import kontiki.node.setup.bootstrap.teardown.ClusterTeardown;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.HostDataLoss;
import kontiki.node.setup.cli.migrate.StagingDirectory;
import kontiki.node.setup.cli.options.DataDirFlag;
import kontiki.node.setup.cli.phase.CommandPhase;
import kontiki.node.setup.cli.phase.PhaseFlags;
import kontiki.node.setup.cli.phase.PhaseSubcommand;
import kontiki.node.setup.host.packages.SystemPackages;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.host.systemd.SystemdUnit;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki reset}: reverts what {@code init} or {@code join} changed on this host. */
@Command(
    name = "reset",
    subcommands = PhaseSubcommand.class,
    description = {
      "Undo 'init' or 'join' on this host: stop its pods and delete its cluster data. On the only",
      "control plane this deletes the whole cluster; one of several leaves etcd first.",
      "It lists what would be lost, and asks first.",
      "Removes all processes, mounts, rules, interfaces and files, without a reboot. Requires root."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl drain NODE --ignore-daemonsets  first, to move its pods to other nodes",
      "  sudo " + ProgramName.IN_HELP + " reset",
      "  kontiki ctl delete node NODE                afterwards, on the control plane",
      "  sudo "
          + ProgramName.IN_HELP
          + " reset --lost NODE     on another control plane, if NODE is lost"
    })
public final class ResetCommand extends HostCommand {

  @Mixin private DataDirFlag dataDir = new DataDirFlag();

  @Mixin private YesFlag yes = new YesFlag();

  @Option(
      names = {"-f", "--force"},
      description = "Continue if this host cannot leave etcd. This does not imply --yes.")
  private boolean force;

  @Option(
      names = "--lost",
      paramLabel = "NODE",
      description = {
        "Instead of resetting this host, remove another control plane that is permanently lost:",
        "its etcd member and its Node object."
      })
  private @Nullable String lost;

  @Mixin private PhaseFlags phases = new PhaseFlags();
  @Mixin private DryRunFlag dryRun = new DryRunFlag();

  /** The control planes that remain after this host has left etcd. */
  private Optional<KubeConfig> others = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Set<CommandPhase> selected = phases.selected();
    if (lost != null && !selected.containsAll(CommandPhase.of(spec))) {
      throw usageError("--lost cannot be combined with phases");
    }

    if (lost != null && lost.isBlank()) {
      throw usageError("--lost is empty: name the node");
    }
    PrintWriter out = out();
    StepPrinter printer = new StepPrinter(out);
    Path directory = dataDir.directory();
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return FAILED;
    }
    try (HostLock _ = HostLock.await(printer::step)) {
      if (!dryRun.isSet()) {
        SystemPackages.cleanUp();
      }
      Optional<Step> last = lastStep(directory, printer);
      if (last.isPresent() && lost == null && selected.contains(CommandPhase.CLEAN)) {
        Optional<ClusterSpec> partlyDeleted = ClusterLocator.findPartlyDeleted(directory);
        if (partlyDeleted.isPresent()) {
          confirm(partlyDeleted.get(), selected);
        }
        if (dryRun.runOrPrint(List.of(last.get()), out)) {
          out.println("This host is reset.");
        }
        return 0;
      }
      Optional<ClusterSpec> existing = ClusterLocator.checkAndFind(directory);
      if (existing.isEmpty()) {
        out.println("There is no cluster in " + directory + "; nothing to do.");
        return 0;
      }
      ClusterSpec cluster = existing.get();
      if (!cluster.network().isHostNode()) {
        throw new IOException(
            "the cluster in %s was created by '%s up': %s"
                .formatted(directory, ProgramName.NAME, cluster.teardownAdvice()));
      }
      if (lost != null) {
        return removeLostNode(cluster, lost, out);
      }
      confirm(cluster, selected);
      boolean staysMember =
          cluster.hasControlPlane()
              && !selected.contains(CommandPhase.LEAVE)
              && new ControlPlaneRemover(cluster).hasOthers();
      ClusterTeardown teardown = new ClusterTeardown(cluster, printer::step);
      if (dryRun.runOrPrint(steps(cluster, selected, teardown, printer), out)) {
        teardown.podFailures().forEach(this::warn);
        out.println(
            selected.contains(CommandPhase.CLEAN)
                ? summary(cluster, staysMember)
                : "Pods and data are still here: " + cluster.teardownAdvice() + ".");
      }
      return 0;
    }
  }

  private void confirm(ClusterSpec cluster, Set<CommandPhase> selected)
      throws IOException, InterruptedException {
    if (dryRun.isSet()) {
      return;
    }
    if (selected.contains(CommandPhase.CLEAN)) {
      if (cluster.hasControlPlane()) {
        err().println("Unless another control plane node is left, this deletes the whole cluster.");
      }
      HostDataLoss.ofDataDirectory(cluster).confirm(yes.isSet(), err());
    } else {
      selected.forEach(phase -> err().println(phase.description()));
      ConfirmationPrompt.require(yes.isSet());
    }
  }

  /** Returns what is left to do if an interrupted command has left files, but no cluster. */
  private static Optional<Step> lastStep(Path directory, StepPrinter printer) throws IOException {
    Optional<ClusterSpec> partlyDeleted = ClusterLocator.findPartlyDeleted(directory);
    if (partlyDeleted.isPresent()) {
      return partlyDeleted
          .filter(cluster -> cluster.network().isHostNode())
          .map(cluster -> new ClusterFileRemover(cluster, printer::step).data());
    } else if (ClusterLocator.find(directory).isPresent()) {
      return Optional.empty();
    }
    var migration = new StagingDirectory(new ClusterDataDirLayout(directory));
    return migration.exists()
        ? Optional.of(migration.delete())
        : ClusterFileRemover.leftovers(directory, printer::step);
  }

  private List<Step> steps(
      ClusterSpec cluster,
      Set<CommandPhase> selected,
      ClusterTeardown teardown,
      StepPrinter printer)
      throws IOException {
    List<Step> steps = new ArrayList<>();
    boolean leaves =
        cluster.hasControlPlane()
            && selected.contains(CommandPhase.LEAVE)
            && new ControlPlaneRemover(cluster).hasOthers();
    if (leaves) {
      steps.add(
          new Step(
              "remove-etcd-member",
              "Remove this host's etcd member.",
              () -> {
                others = leaveEtcd(cluster);
                others.ifPresent(_ -> printer.step("removed this host's etcd member"));
              }));
    }
    if (selected.contains(CommandPhase.DISABLE) && SystemdUnit.LOCAL.isAvailable()) {
      steps.add(
          new Step(
              "disable-service",
              "Disable kontiki.service, and delete its drop-in.",
              () -> {
                SystemdUnit.LOCAL.disable();
                printer.step("disabled kontiki.service");
              }));
    }
    if (selected.contains(CommandPhase.CLEAN)) {
      steps.add(SystemdServiceControl.stopStep());
      steps.addAll(teardown.stopSteps(Long.MAX_VALUE));
      String node = cluster.network().node();
      if (leaves) {
        // Before the keys are deleted, which a second run would need.
        steps.add(
            new Step(
                "delete-node",
                "Delete the Node %s.".formatted(node),
                () -> others.ifPresent(servers -> deleteNode(servers, node))));
      }
      steps.addAll(new ClusterFileRemover(cluster, printer::step).allFiles());
    }
    return steps;
  }

  private int removeLostNode(ClusterSpec cluster, String node, PrintWriter out)
      throws IOException, InterruptedException {
    if (!cluster.hasControlPlane() || node.equals(cluster.network().node())) {
      throw new IOException("--lost must be run on a control plane and name a different one");
    }
    var remover = new ControlPlaneRemover(cluster);
    ControlPlaneRemover.LostHost host = remover.findLost(node);
    if (dryRun.runOrPrint(remover.removalSteps(host), out)) {
      out.printf(
          "Removed %s from the cluster: its etcd member and its Node object.%n", host.node());
    }
    return 0;
  }

  /**
   * Removes this host's etcd member.
   *
   * @return a kubeconfig for the remaining control planes; empty if there are none
   */
  private Optional<KubeConfig> leaveEtcd(ClusterSpec cluster)
      throws IOException, InterruptedException {
    ControlPlaneRemover departure = new ControlPlaneRemover(cluster);
    try {
      return departure.leave() ? Optional.of(departure.kubeconfigForOthers()) : Optional.empty();
    } catch (IOException | PkiException failure) {
      String out =
          "'%s reset --lost %s' on another control plane"
              .formatted(ProgramName.NAME, cluster.network().node());
      if (!force) {
        throw new IOException(
            failure.getMessage()
                + "; nothing was changed. To remove this host anyway and delete its data, run"
                + " 'reset --force' here, and then "
                + out,
            failure);
      }
      warn(failure.getMessage() + "; to finish removing this host, run " + out);
      return Optional.empty();
    }
  }

  /** Deletes the Node object. A failure is only a warning, because the user can delete it later. */
  private void deleteNode(KubeConfig others, String node) {
    try (ApiClient api = ApiClient.connect(others)) {
      api.resource(Node.class).deleteIfPresent(node, DeleteOptions.DEFAULT);
    } catch (ApiException failure) {
      warn(failure.getMessage() + "; run 'kontiki ctl delete node " + node + "' later");
    }
  }

  private String summary(ClusterSpec cluster, boolean staysMember) {
    if (staysMember) {
      return "This host is reset. If it is still an etcd member, run 'reset --lost %s' on another control plane."
          .formatted(cluster.network().node());
    } else if (others.isPresent()) {
      return "This host has left the cluster, which keeps running on its other control planes.";
    }
    return cluster.hasControlPlane()
        ? "The cluster is removed from this host. Other nodes keep their volumes: leave them as"
            + " they are if you will restore a backup."
        : "This host has left the cluster. On a control plane, run 'kontiki ctl delete node %s'."
            .formatted(cluster.network().node());
  }
}
