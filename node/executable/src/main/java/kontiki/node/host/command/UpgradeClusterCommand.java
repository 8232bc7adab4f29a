package kontiki.node.host.command;

import java.io.IOException;
import java.util.List;
import kontiki.node.host.HostCommand;
import kontiki.node.host.Main;
import kontiki.node.host.bringup.StepPrinter;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.KubeconfigGenerator;
import kontiki.node.host.cluster.ProgramName;
import kontiki.node.host.cluster.Release;
import kontiki.node.host.machine.PreflightChecks;
import kontiki.node.host.upgrade.ClusterUpgrade;
import kontiki.node.host.upgrade.ComponentRollingRestart;
import kontiki.node.host.upgrade.UpgradeResponder;
import kontiki.orchestrator.client.ApiClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki upgrade cluster}: upgrades every host of a multi-node cluster. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = {
      "Upgrade every host of a multi-node cluster to the release that is installed here: the"
          + " control planes one at a time, then the workers. Stops at the first failure.",
      "Install the package on every host first. Run this on a control plane, as root."
    },
    footer = {
      "",
      "Example:",
      "  sudo " + ProgramName.IN_HELP + " upgrade cluster",
      "",
      "Running it again changes nothing, or resumes a failed or interrupted upgrade."
    })
final class UpgradeClusterCommand extends HostCommand {
  @Mixin private DataDirFlag dataDir = new DataDirFlag();

  @Option(
      names = {"-y", "--yes"},
      description = "With one control plane, do not ask before the API becomes unavailable.")
  private boolean yes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterSpec cluster = UpgradeCommand.runningCluster(dataDir.directory());
    if (reportProblems(PreflightChecks.basicProblems(cluster.dataDirectory()))) {
      return Main.FAILED;
    }
    if (!cluster.network().isHostNode()) {
      throw new IOException(
          "this cluster has only one host: run '" + cluster.slot().command("upgrade apply") + "'");
    }
    if (!cluster.hasControlPlane()) {
      throw new IOException(
          "this host is a worker: run this command on a control plane, or 'upgrade apply' to"
              + " upgrade only this host");
    }
    if (!yes
        && ComponentRollingRestart.otherApiServers(cluster).isEmpty()
        && !UpgradeCommand.plan(cluster).outdated().isEmpty()) {
      UpgradeCommand.confirmApiDowntime();
    }
    List<String> skipped;
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(cluster), "kontiki");
        var upgrade = new ClusterUpgrade(cluster, api, new StepPrinter(out())::step)) {
      skipped = upgrade.run();
    }
    out()
        .println(
            (skipped.isEmpty() ? "All" : "The other") + " hosts run " + Release.current() + ".");
    return reportProblems(skipped) ? Main.FAILED : 0;
  }

  /** Internal. Supervisors of earlier releases run it, so its command line must not change. */
  @Command(
      name = "respond",
      hidden = true,
      mixinStandardHelpOptions = true,
      description = "Handle the request of 'upgrade cluster' (started by the supervisor).")
  static final class Respond extends HostCommand {
    @Mixin private DataDirFlag dataDir = new DataDirFlag();

    @Override
    public Integer call() throws IOException, InterruptedException {
      ClusterSpec cluster = UpgradeCommand.runningCluster(dataDir.directory());
      new UpgradeResponder(cluster, new StepPrinter(out())).run();
      return 0;
    }
  }
}
