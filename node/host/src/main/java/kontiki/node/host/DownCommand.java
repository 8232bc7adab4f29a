package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.MachineLock;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.UserKubeconfig;
import kontiki.node.host.machine.Fabric;
import kontiki.node.host.machine.Preflight;
import kontiki.node.host.service.ServiceControl;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.host.teardown.Teardown;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kontiki down}: stops the cluster on this host and removes it. */
@Command(
    name = "down",
    mixinStandardHelpOptions = true,
    description = {
      "Stop the cluster and remove its processes, namespaces, interfaces, rules, mounts, cgroups,",
      "files and kubeconfig context. Pods get SIGTERM and their grace period first.",
      "Also works on a partly created or crashed cluster. Requires root."
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + Called.IN_HELP + " down",
      "  sudo "
          + Called.IN_HELP
          + " down --keep-data   keep objects, volumes and images for the next 'up'"
    })
public final class DownCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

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
    PrintWriter out = spec.commandLine().getOut();
    Path folder = Clusters.folder(dataDirectory);
    List<String> problems = Preflight.basics(folder);
    if (!problems.isEmpty()) {
      problems.forEach(problem -> spec.commandLine().getErr().println("error: " + problem));
      return Main.FAILED;
    }
    if (gracePeriod < 0) {
      throw new ParameterException(spec.commandLine(), "--grace-period must be 0 or more");
    }
    Timeline timeline = new Timeline(out);
    if (ServiceControl.isInside() && !unitStopsCluster(folder, timeline)) {
      return 0;
    }
    try (MachineLock lock = MachineLock.take()) {
      assert lock != null;
      Optional<ClusterSpec> known = Clusters.in(folder);
      if (known.isPresent()) {
        return end(known.get(), timeline);
      } else {
        endUnknown(folder, timeline);
      }
    }
    return 0;
  }

  /** systemd runs this command whenever the supervisor has stopped, also for a restart. */
  private static boolean unitStopsCluster(Path folder, Timeline timeline) throws IOException {
    if (ServiceControl.isHandedOver()) {
      return false;
    }
    ServiceControl.StopReason reason = ServiceControl.stopReason();
    if (reason == ServiceControl.StopReason.RESTART) {
      Clusters.in(folder).ifPresent(one -> new Teardown(one, timeline::step).stopComponents());
    }
    return reason == ServiceControl.StopReason.STOP;
  }

  private int end(ClusterSpec cluster, Timeline timeline) throws IOException, InterruptedException {
    if (cluster.site().isMachine() && !keepData) {
      throw new IOException(
          "this host is part of a cluster: 'down --keep-data' stops it until the next 'up', and '"
              + Called.NAME
              + " reset' removes it permanently");
    }
    ServiceControl.release();
    Teardown teardown = new Teardown(cluster, timeline::step);
    teardown.run(gracePeriod);
    boolean isForgotten = cluster.kubeconfig().isEmpty() || forget(cluster.kubeconfig().get());
    if (isForgotten && cluster.kubeconfig().isPresent()) {
      timeline.step(
          "context " + Kubeconfigs.CONTEXT + " removed from " + cluster.kubeconfig().get());
    }
    teardown.removeFiles(keepData);
    spec.commandLine()
        .getOut()
        .println(
            cluster.site().isMachine()
                ? "This node is stopped; '" + Called.NAME + " up' starts it again."
                : "The cluster is removed.");
    return isForgotten ? 0 : Main.FAILED;
  }

  /**
   * Removes the kubeconfig context. A corrupt kubeconfig is reported but does not stop the
   * teardown.
   */
  private boolean forget(Path kubeconfig) {
    try {
      new UserKubeconfig(kubeconfig).remove(Kubeconfigs.CONTEXT);
      return true;
    } catch (IOException broken) {
      spec.commandLine()
          .getErr()
          .println(
              "error: cannot remove the context "
                  + Kubeconfigs.CONTEXT
                  + ": "
                  + ErrorLine.text(broken));
      return false;
    }
  }

  /** Cleans up when there is no cluster spec: removes the node network if Kontiki created it. */
  private void endUnknown(Path folder, Timeline timeline) throws IOException, InterruptedException {
    Clusters.checkFolder(folder);
    // The resources on this host may belong to a cluster in another data directory.
    Clusters.checkOnlyHere(folder);
    if (Fabric.isOurs()) {
      ClusterSpec nameless =
          new ClusterSpec(
              UUID.randomUUID().toString(),
              ClusterSpec.thisMachine(),
              folder,
              1,
              Addresses.NODES_LIMIT,
              Processes.UNCHOSEN,
              Optional.empty());
      new Teardown(nameless, timeline::step).run();
    } else if (Files.exists(Layout.POINTER)) {
      // An earlier run was interrupted after it had removed the nodes' network.
      Teardown.restoreHost(timeline::step);
      timeline.step("the host's network settings are restored");
    } else {
      spec.commandLine().getOut().println("There is no cluster in " + folder + "; nothing to do.");
    }
    Files.deleteIfExists(Layout.POINTER);
  }
}
