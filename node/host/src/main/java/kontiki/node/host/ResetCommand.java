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

/** Takes away what {@code init} or {@code join} has put on this machine. */
@Command(
    name = "reset",
    subcommands = StepCommand.class,
    mixinStandardHelpOptions = true,
    description = {
      "Undo 'init' or 'join' on this machine: ends its pods and deletes all data of the cluster"
          + " here,",
      "on the only control plane that of the whole cluster. One of several leaves the store first.",
      "Leaves no process, mount, rule, link or file, and needs no restart. Needs root."
    },
    footer = {
      "",
      "Examples:",
      "  kubectl drain NODE --ignore-daemonsets     before it, where pods are to go elsewhere",
      "  sudo " + Called.IN_HELP + " reset",
      "  kubectl delete node NODE                   after it, on the control plane",
      "  sudo "
          + Called.IN_HELP
          + " reset --lost NODE     on another control plane: NODE's machine is"
          + " gone"
    })
public final class ResetCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Where it lives (default: where it runs, or /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Option(names = "--yes", description = "Do not ask.")
  private boolean yes;

  @Option(
      names = {"-f", "--force"},
      description = "Do not ask, and go on where the store does not let this machine go.")
  private boolean force;

  @Option(
      names = "--lost",
      paramLabel = "NODE",
      description = {
        "Leave this machine as it is, and take out another control plane whose machine is lost:",
        "its member of the store, and its node."
      })
  private @Nullable String lost;

  @Mixin private Steps steps = new Steps();

  /** Made by the executable. */
  public ResetCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Set<Step> wanted = steps.wanted();
    if (lost != null && !wanted.containsAll(Step.of(spec))) {
      throw new ParameterException(spec.commandLine(), "--lost has no phases: leave them out");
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
        out.println("This machine is in no cluster: there is none in " + folder + ".");
        return 0;
      }
      ClusterSpec cluster = known.get();
      if (!cluster.site().isMachine()) {
        throw new IOException(
            "the cluster in "
                + folder
                + " is one of '"
                + Called.NAME
                + " up': '"
                + Called.NAME
                + " down' ends it");
      }
      if (lost != null) {
        return takeOut(cluster, lost, out);
      }
      if (!yes && !force && !Consent.given(question(cluster, wanted))) {
        throw new IOException("nothing was changed: confirm it, or use --yes");
      }
      out.println(reset(cluster, wanted, timeline));
      return 0;
    }
  }

  /** Does the steps; gives what is so then. */
  private String reset(ClusterSpec cluster, Set<Step> wanted, Timeline timeline)
      throws IOException, InterruptedException {
    boolean leaves = cluster.hasControlPlane() && wanted.contains(Step.LEAVE);
    boolean staysMember =
        cluster.hasControlPlane() && !leaves && new Departure(cluster).hasOthers();
    Optional<KubeConfig> others = leaves ? leave(cluster) : Optional.empty();
    if (others.isPresent()) {
      timeline.step("the store goes on without this machine");
    }
    if (wanted.contains(Step.DISABLE) && BootService.HERE.isAvailable()) {
      BootService.HERE.disable();
      timeline.step("the service kontiki is disabled");
    }
    if (!wanted.contains(Step.CLEAN)) {
      return "Pods and data are still here: '" + Called.NAME + " reset' does the rest.";
    }
    ServiceControl.release();
    Teardown teardown = new Teardown(cluster, timeline::step);
    teardown.run();
    teardown.removeFiles(false);
    String node = cluster.site().node();
    others.ifPresent(servers -> forget(servers, node));
    return staysMember
        ? "This machine is empty. If the store still has it: 'reset --lost "
            + node
            + "' on another control plane."
        : farewell(cluster, others.isPresent());
  }

  private static int takeOut(ClusterSpec cluster, String node, PrintWriter out)
      throws IOException, InterruptedException {
    if (!cluster.hasControlPlane() || node.equals(cluster.site().node())) {
      throw new IOException("--lost names another control plane, and is for control planes");
    }
    new Departure(cluster).remove(node);
    out.println(node + " is out of the cluster: its member of the store, and its node.");
    return 0;
  }

  /**
   * Takes this machine out of the store, if that has members elsewhere.
   *
   * @return how the control planes that remain are reached; empty if there are none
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
                + "; nothing was changed. If this machine is to go all the same: 'reset --force'"
                + " here, and then "
                + out,
            refused);
      }
      spec.commandLine()
          .getErr()
          .println("warning: " + refused.getMessage() + "; " + out + " takes this machine out");
      return Optional.empty();
    }
  }

  /** What is not told now can be told later. */
  private void forget(KubeConfig others, String node) {
    try (ApiClient api = ApiClient.connect(others)) {
      boolean unused = api.resource(Node.class).deleteIfPresent(node, DeleteOptions.DEFAULT);
    } catch (ApiException silent) {
      spec.commandLine()
          .getErr()
          .println(
              "warning: " + silent.getMessage() + "; 'kubectl delete node " + node + "' is left");
    }
  }

  private static String farewell(ClusterSpec cluster, boolean hasOthers) {
    if (hasOthers) {
      return "This machine is out of the cluster, which goes on with its other control planes.";
    }
    return cluster.hasControlPlane()
        ? "The cluster is gone. 'reset' on the machines that had joined it, too."
        : "This machine is in no cluster any more. Tell the cluster: 'kubectl delete node "
            + cluster.site().node()
            + "'.";
  }

  private static String question(ClusterSpec cluster, Set<Step> wanted) throws IOException {
    if (!wanted.contains(Step.CLEAN)) {
      return wanted.stream().map(step -> step.description() + " ").collect(Collectors.joining())
          + "Go on?";
    }
    return cluster.hasControlPlane() && !new Departure(cluster).hasOthers()
        ? "This ends the whole cluster and deletes all its data in "
            + cluster.dataDirectory()
            + ". Go on?"
        : "This ends the pods of node "
            + cluster.site().node()
            + " and deletes their data in "
            + cluster.dataDirectory()
            + ". Go on?";
  }
}
