package kontiki.node.host;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.MachineLock;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.machine.BootService;
import kontiki.node.host.machine.Preflight;
import kontiki.node.host.plane.Departure;
import kontiki.node.host.service.ServiceControl;
import kontiki.node.host.teardown.Teardown;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code kontiki reset}: reverts the changes that {@code init} or {@code join} made to this host.
 */
@Command(
    name = "reset",
    subcommands = StepCommand.class,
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
      "  sudo " + Called.IN_HELP + " reset",
      "  kubectl delete node NODE                   afterwards, on the control plane",
      "  sudo "
          + Called.IN_HELP
          + " reset --lost NODE     on another control plane, if NODE is lost"
    })
public final class ResetCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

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

  @Mixin private Steps steps = new Steps();

  public ResetCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Set<Step> wanted = steps.wanted();
    if (lost != null && !wanted.containsAll(Step.of(spec))) {
      throw new ParameterException(spec.commandLine(), "--lost cannot be combined with phases");
    }
    PrintWriter out = spec.commandLine().getOut();
    Timeline timeline = new Timeline(out);
    Path folder = Clusters.folder(dataDirectory);
    if (new Start(spec, timeline, true).report(Preflight.basics(folder))) {
      return Main.FAILED;
    }
    try (MachineLock lock = MachineLock.take()) {
      assert lock != null;
      Clusters.checkFolder(folder);
      Clusters.checkOnlyHere(folder);
      Optional<ClusterSpec> known = Clusters.in(folder);
      if (known.isEmpty()) {
        out.println("There is no cluster in " + folder + "; nothing to do.");
        return 0;
      }
      ClusterSpec cluster = known.get();
      if (!cluster.site().isMachine()) {
        throw new IOException(
            "the cluster in "
                + folder
                + " was created by '"
                + Called.NAME
                + " up': remove it with '"
                + Called.NAME
                + " down'");
      }
      if (lost != null) {
        return takeOut(cluster, lost, out);
      }
      if (!yes && !force && !Consent.given(question(cluster, wanted))) {
        throw new IOException("nothing was changed: confirm the prompt, or use --yes");
      }
      out.println(reset(cluster, wanted, timeline));
      return 0;
    }
  }

  /** Runs the selected phases and returns a summary for the user. */
  private String reset(ClusterSpec cluster, Set<Step> wanted, Timeline timeline)
      throws IOException, InterruptedException {
    boolean leaves = cluster.hasControlPlane() && wanted.contains(Step.LEAVE);
    boolean staysMember =
        cluster.hasControlPlane() && !leaves && new Departure(cluster).hasOthers();
    Optional<KubeConfig> others = leaves ? leave(cluster) : Optional.empty();
    if (others.isPresent()) {
      timeline.step("removed this host's etcd member");
    }
    if (wanted.contains(Step.DISABLE) && BootService.HERE.isAvailable()) {
      BootService.HERE.disable();
      timeline.step("disabled kontiki.service");
    }
    if (!wanted.contains(Step.CLEAN)) {
      return "Pods and data are still here: run '" + Called.NAME + " reset' to remove them.";
    }
    ServiceControl.release();
    Teardown teardown = new Teardown(cluster, timeline::step);
    teardown.run();
    teardown.removeFiles(false);
    String node = cluster.site().node();
    others.ifPresent(servers -> forget(servers, node));
    return staysMember
        ? "This host is reset. If it is still an etcd member, run 'reset --lost "
            + node
            + "' on another control plane."
        : farewell(cluster, others.isPresent());
  }

  private static int takeOut(ClusterSpec cluster, String node, PrintWriter out)
      throws IOException, InterruptedException {
    if (!cluster.hasControlPlane() || node.equals(cluster.site().node())) {
      throw new IOException("--lost must be run on a control plane and name a different one");
    }
    new Departure(cluster).remove(node);
    out.println("Removed " + node + " from the cluster: its etcd member and its Node object.");
    return 0;
  }

  /**
   * Removes this host's etcd member, if there are members on other hosts.
   *
   * @return a kubeconfig for the remaining control planes; empty if there are none
   */
  private Optional<KubeConfig> leave(ClusterSpec cluster) throws IOException, InterruptedException {
    Departure departure = new Departure(cluster);
    if (!departure.hasOthers()) {
      return Optional.empty();
    }
    try {
      return departure.leave() ? Optional.of(departure.toOthers()) : Optional.empty();
    } catch (IOException | PkiException refused) {
      String out =
          "'"
              + Called.NAME
              + " reset --lost "
              + cluster.site().node()
              + "' on another control plane";
      if (!force) {
        throw new IOException(
            refused.getMessage()
                + "; nothing was changed. To remove this host anyway, run 'reset --force' here, and"
                + " then "
                + out,
            refused);
      }
      spec.commandLine()
          .getErr()
          .println(
              "warning: " + refused.getMessage() + "; to finish removing this host, run " + out);
      return Optional.empty();
    }
  }

  /** Deletes the Node object. A failure is only a warning, because the user can delete it later. */
  private void forget(KubeConfig others, String node) {
    try (ApiClient api = ApiClient.connect(others)) {
      boolean unused = api.resource(Node.class).deleteIfPresent(node, DeleteOptions.DEFAULT);
    } catch (ApiException silent) {
      spec.commandLine()
          .getErr()
          .println(
              "warning: " + silent.getMessage() + "; run 'kubectl delete node " + node + "' later");
    }
  }

  private static String farewell(ClusterSpec cluster, boolean hasOthers) {
    if (hasOthers) {
      return "This host has left the cluster, which keeps running on its other control planes.";
    }
    return cluster.hasControlPlane()
        ? "The cluster is removed. Run 'reset' on the hosts that had joined it, too."
        : "This host has left the cluster. On a control plane, run 'kubectl delete node "
            + cluster.site().node()
            + "'.";
  }

  private static String question(ClusterSpec cluster, Set<Step> wanted) throws IOException {
    if (!wanted.contains(Step.CLEAN)) {
      return wanted.stream().map(step -> step.description() + " ").collect(Collectors.joining())
          + "Continue?";
    }
    return cluster.hasControlPlane() && !new Departure(cluster).hasOthers()
        ? "This stops the whole cluster and deletes all its data in "
            + cluster.dataDirectory()
            + ". Continue?"
        : "This stops the pods of node "
            + cluster.site().node()
            + " and deletes their data in "
            + cluster.dataDirectory()
            + ". Continue?";
  }
}
