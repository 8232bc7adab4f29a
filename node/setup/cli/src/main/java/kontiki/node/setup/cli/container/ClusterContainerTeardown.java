package kontiki.node.setup.cli.container;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.DataLoss.Item;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.base.cli.Step;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.spec.UserKubeconfig;

/** The steps of {@code kontiki down --container}. */
public final class ClusterContainerTeardown {
  private ClusterContainerTeardown() {}

  /** {@code gracePeriod} is the longest for any pod, in seconds. */
  public static List<Step> steps(
      ClusterContainer cluster, boolean keepData, long gracePeriod, HostCommand command)
      throws IOException {
    cluster.checkOwned();
    Path file = UserKubeconfig.locate();
    // After an interrupted run, only the context may be left.
    if (!cluster.exists()
        && !cluster.hasVolume()
        && !new UserKubeconfig(file).has(cluster.context())) {
      cluster.checkNameIsKnown();
    }
    List<Step> steps = new ArrayList<>();
    if (cluster.isRunning()) {
      if (gracePeriod != Long.MAX_VALUE) {
        String effect = "Stop the pods within %d s.".formatted(gracePeriod);
        steps.add(new Step("stop-pods", effect, () -> stopPods(cluster, gracePeriod, command)));
      }
      steps.add(cluster.stopStep());
    }
    if (cluster.exists() && !keepData) {
      steps.add(cluster.removeStep());
    }
    if (cluster.hasVolume() && !keepData) {
      steps.add(
          new Step(
              "remove-volume",
              "Delete the volume %s, with all data of the cluster.".formatted(cluster.name),
              () -> cluster.program.run("volume", "rm", cluster.name)));
    }
    steps.add(
        new Step(
                "remove-context",
                "Remove the context %s from %s.".formatted(cluster.context(), file),
                () -> new UserKubeconfig(file).remove(cluster.context()))
            .andThen(() -> command.out().println(result(cluster, keepData))));
    return steps;
  }

  /** Returns what the steps destroy unless they keep the data. */
  public static DataLoss loss(ClusterContainer cluster) {
    String volume = "the volume %s, with all API objects, keys, persistent volumes and images";
    String name =
        "the cluster in the container %s of %s".formatted(cluster.name, cluster.program.name());
    if (!cluster.hasVolume()) {
      return new DataLoss(name, List.of(), LastBackup.UNKNOWN);
    }
    ClusterVolumeSummary summary = ClusterVolumeSummary.read(cluster);
    return new DataLoss(
        name,
        List.of(new Item(volume.formatted(cluster.name), summary.bytes())),
        summary.lastBackup());
  }

  private static void stopPods(ClusterContainer cluster, long gracePeriod, HostCommand command)
      throws IOException, InterruptedException {
    List<String> flags = List.of("--keep-data", "--grace-period=" + gracePeriod);
    if (cluster.inner("down", flags).redirectOutput(Redirect.DISCARD).start().waitFor() != 0) {
      command.warn("the remaining pods stop with the container");
    }
  }

  private static String result(ClusterContainer cluster, boolean keepData) {
    if (!cluster.exists() && !cluster.hasVolume()) {
      return "%s has no cluster %s; nothing to do.".formatted(cluster.program.name(), cluster.name);
    }
    return keepData
        ? "The cluster is stopped; '%s' starts it again.".formatted(cluster.command("up"))
        : "The cluster is removed.";
  }
}
