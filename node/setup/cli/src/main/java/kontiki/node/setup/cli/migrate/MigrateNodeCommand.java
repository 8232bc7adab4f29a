package kontiki.node.setup.cli.migrate;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.cli.DryRunFlag;
import kontiki.base.cli.Step;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.bootstrap.teardown.ClusterTeardown;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.DataDirFlag;
import kontiki.node.setup.host.preflight.PreflightChecks;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kontiki migrate node}: adds Kontiki's node components to a migrated control plane. */
@Command(
    name = "node",
    description = {
      "Run Kontiki's kubelet, proxy and container runtime on the host of a migrated control plane.",
      "First drain the node, and remove kubeadm's kubelet and pod network from it. The control",
      "plane restarts. Other hosts use 'join' instead. Requires root."
    },
    footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " migrate node"})
final class MigrateNodeCommand extends HostCommand {
  @Mixin private DataDirFlag dataDir = new DataDirFlag();

  @Option(names = "--yes", description = "Install missing packages without asking.")
  private boolean yes;

  @Mixin private DryRunFlag dryRun = new DryRunFlag();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw usageError("the flags of 'migrate' do not apply to 'migrate node'");
    }
    Path directory = dataDir.directory();
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return FAILED;
    }
    StepPrinter printer = new StepPrinter(out());
    try (HostLock _ = HostLock.await(printer::step)) {
      ClusterSpec cluster =
          ClusterLocator.checkAndFind(directory)
              .orElseThrow(() ->
                  new IOException(
                      "there is no migrated control plane in %s: other hosts use '%s join'"
                          .formatted(directory, ProgramName.NAME)));
      if (cluster.runsNodes() && ClusterLocator.isStarted(cluster)) {
        out().println("This host is already a Kontiki node.");
      } else if (dryRun.runOrPrint(steps(cluster, printer), out())) {
        out()
            .printf(
                "This host now runs Kontiki's kubelet. Run 'kontiki ctl uncordon %s'.%n",
                cluster.network().node());
      }
    }
    return 0;
  }

  private List<Step> steps(ClusterSpec cluster, StepPrinter printer) throws IOException {
    ClusterStarter starter = new ClusterStarter(this, printer, yes);
    ClusterSpec withNode = cluster.withNodes(1);
    List<Step> steps = new ArrayList<>();
    if (cluster.runsNodes()) {
      steps.add(starter.preflight(cluster, true));
    } else {
      // Check the host as a worker, because the control plane is still using its own ports.
      ClusterSpec worker =
          ClusterSpec.create(
              cluster.dataDirectory(),
              0,
              1,
              cluster.processes(),
              cluster.network(),
              cluster.ingress());
      steps.add(starter.preflight(worker.withProxyMode(cluster.proxyMode()), false));
      steps.add(SystemdServiceControl.stopStep());
      var teardown = new ClusterTeardown(cluster, printer::step);
      steps.add(new Step("stop-components", "Stop the control plane.", teardown::stopComponents));
      steps.add(ClusterUpSequence.writeSpec(withNode));
    }
    steps.addAll(starter.start(withNode));
    return steps;
  }
}
