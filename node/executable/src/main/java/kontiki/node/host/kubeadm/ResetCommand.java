package kontiki.node.host.kubeadm;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.node.host.HostCommand;
import kontiki.node.host.Main;
import kontiki.node.host.bringup.HostLock;
import kontiki.node.host.bringup.StepPrinter;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.ProgramName;
import kontiki.node.host.command.ConfirmationPrompt;
import kontiki.node.host.command.DataDirFlag;
import kontiki.node.host.machine.PreflightChecks;
import kontiki.node.host.machine.SystemdUnit;
import kontiki.node.host.phase.CommandPhase;
import kontiki.node.host.phase.PhaseFlags;
import kontiki.node.host.phase.PhaseSubcommand;
import kontiki.node.host.plane.ControlPlaneRemover;
import kontiki.node.host.service.SystemdServiceControl;
import kontiki.node.host.supervise.ClusterLocator;
import kontiki.node.host.teardown.ClusterTeardown;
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
    mixinStandardHelpOptions = true,
    description = {
      "Undo 'init' or 'join' on this host: stop its pods and delete its cluster data. On the only",
      "control plane this deletes the whole cluster; one of several leaves etcd first.",
      "Removes all processes, mounts, rules, interfaces and files, without a reboot. Requires root."
    },
    footer = {
      "",
      "Examples:",
      "  kubectl drain NODE --ignore-daemonsets     first, to move its pods to other nodes",
      "  sudo " + ProgramName.IN_HELP + " reset",
      "  kubectl delete node NODE                   afterwards, on the control plane",
      "  sudo "
          + ProgramName.IN_HELP
          + " reset --lost NODE     on another control plane, if NODE is lost"
    })
public final class ResetCommand extends HostCommand {

  @Mixin private DataDirFlag dataDir = new DataDirFlag();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = {"-f", "--force"},
      description = "Do not ask for confirmation, and continue if this host cannot leave etcd.")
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
      return Main.FAILED;
    }
    try (HostLock _ = HostLock.acquire()) {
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
      if (!yes && !force && !ConfirmationPrompt.confirm(confirmationPrompt(cluster, selected))) {
        throw new IOException("nothing was changed: confirm the prompt, or use --yes");
      }
      out.println(reset(cluster, selected, printer));
      return 0;
    }
  }

  /** Runs the selected phases and returns a summary for the user. */
  private String reset(ClusterSpec cluster, Set<CommandPhase> selected, StepPrinter printer)
      throws IOException, InterruptedException {
    boolean leaves = cluster.hasControlPlane() && selected.contains(CommandPhase.LEAVE);
    boolean staysMember =
        cluster.hasControlPlane() && !leaves && new ControlPlaneRemover(cluster).hasOthers();
    Optional<KubeConfig> others = leaves ? leaveEtcd(cluster) : Optional.empty();
    if (others.isPresent()) {
      printer.step("removed this host's etcd member");
    }
    if (selected.contains(CommandPhase.DISABLE) && SystemdUnit.LOCAL.isAvailable()) {
      SystemdUnit.LOCAL.disable();
      printer.step("disabled kontiki.service");
    }
    if (!selected.contains(CommandPhase.CLEAN)) {
      return "Pods and data are still here: " + cluster.teardownAdvice() + ".";
    }
    SystemdServiceControl.stopUnit();
    ClusterTeardown teardown = new ClusterTeardown(cluster, printer::step);
    teardown.run();
    teardown.podFailures().forEach(this::warn);
    teardown.removeFiles(false);
    String node = cluster.network().node();
    others.ifPresent(servers -> deleteNode(servers, node));
    return staysMember
        ? "This host is reset. If it is still an etcd member, run 'reset --lost "
            + node
            + "' on another control plane."
        : summary(cluster, others.isPresent());
  }

  private static int removeLostNode(ClusterSpec cluster, String node, PrintWriter out)
      throws IOException, InterruptedException {
    if (!cluster.hasControlPlane() || node.equals(cluster.network().node())) {
      throw new IOException("--lost must be run on a control plane and name a different one");
    }
    String removed = new ControlPlaneRemover(cluster).remove(node);
    out.println("Removed " + removed + " from the cluster: its etcd member and its Node object.");
    return 0;
  }

  /**
   * Removes this host's etcd member, if there are members on other hosts.
   *
   * @return a kubeconfig for the remaining control planes; empty if there are none
   */
  private Optional<KubeConfig> leaveEtcd(ClusterSpec cluster)
      throws IOException, InterruptedException {
    ControlPlaneRemover departure = new ControlPlaneRemover(cluster);
    if (!departure.hasOthers()) {
      return Optional.empty();
    }
    try {
      return departure.leave() ? Optional.of(departure.kubeconfigForOthers()) : Optional.empty();
    } catch (IOException | PkiException failure) {
      String out =
          "'"
              + ProgramName.NAME
              + " reset --lost "
              + cluster.network().node()
              + "' on another control plane";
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
      warn(failure.getMessage() + "; run 'kubectl delete node " + node + "' later");
    }
  }

  private static String summary(ClusterSpec cluster, boolean hasOthers) {
    if (hasOthers) {
      return "This host has left the cluster, which keeps running on its other control planes.";
    }
    return cluster.hasControlPlane()
        ? "The cluster is removed. On the hosts that had joined it, 'reset' deletes their data too."
        : "This host has left the cluster. On a control plane, run 'kubectl delete node "
            + cluster.network().node()
            + "'.";
  }

  private static String confirmationPrompt(ClusterSpec cluster, Set<CommandPhase> selected)
      throws IOException {
    if (!selected.contains(CommandPhase.CLEAN)) {
      return selected.stream().map(phase -> phase.description() + " ").collect(Collectors.joining())
          + "Continue?";
    }
    return cluster.hasControlPlane() && !new ControlPlaneRemover(cluster).hasOthers()
        ? "This stops the whole cluster and deletes all its data in "
            + cluster.dataDirectory()
            + ". Continue?"
        : "This stops the pods of node "
            + cluster.network().node()
            + " and deletes their data in "
            + cluster.dataDirectory()
            + ". Continue?";
  }
}
