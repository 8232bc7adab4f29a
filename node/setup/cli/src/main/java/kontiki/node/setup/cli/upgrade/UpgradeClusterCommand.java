package kontiki.node.setup.cli.upgrade;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.base.Release;
import kontiki.base.cli.DryRunFlag;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.DataDirFlag;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.maintenance.upgrade.ClusterUpgrade;
import kontiki.node.setup.maintenance.upgrade.ComponentRollingRestart;
import kontiki.node.setup.maintenance.upgrade.UpgradeResponder;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.client.ApiClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki upgrade cluster}: upgrades every host of a multi-node cluster. */
@Command(
    name = "cluster",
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

  @Mixin private DryRunFlag dryRun = new DryRunFlag();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterSpec cluster = UpgradeCommand.runningCluster(dataDir.directory());
    if (reportProblems(PreflightChecks.basicProblems(cluster.dataDirectory()))) {
      return FAILED;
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
        && !dryRun.isSet()
        && ComponentRollingRestart.otherApiServers(cluster).isEmpty()
        && !UpgradeCommand.plan(cluster).outdated().isEmpty()) {
      UpgradeCommand.confirmApiDowntime();
    }
    List<String> skipped;
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(cluster), "kontiki");
        var upgrade = new ClusterUpgrade(cluster, api, new StepPrinter(out())::step)) {
      if (!dryRun.runOrPrint(upgrade.steps(), out())) {
        return 0;
      }
      skipped = upgrade.skipped();
    }
    out()
        .println(
            (skipped.isEmpty() ? "All" : "The other") + " hosts run " + Release.current() + ".");
    return reportProblems(skipped) ? FAILED : 0;
  }

  /** Internal. Supervisors of earlier releases run it, so its command line must not change. */
  @Command(
      name = "respond",
      hidden = true,
      description = "Handle the request of 'upgrade cluster' (started by the supervisor).")
  static final class Respond extends HostCommand {
    @Mixin private DataDirFlag dataDir = new DataDirFlag();

    @Override
    public Integer call() throws IOException, InterruptedException {
      ClusterSpec cluster = UpgradeCommand.runningCluster(dataDir.directory());
      try (ApiClient api =
          ApiClient.connect(KubeconfigGenerator.hostKubeconfig(cluster), "kontiki")) {
        responder(cluster, out()).run(api);
      }
      return 0;
    }

    static UpgradeResponder responder(ClusterSpec cluster, PrintWriter out) {
      return new UpgradeResponder(cluster, SavedSettingsCheck::require, new StepPrinter(out));
    }
  }
}
