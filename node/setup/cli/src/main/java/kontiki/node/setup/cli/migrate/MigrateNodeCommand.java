package kontiki.node.setup.cli.migrate;

import java.io.IOException;
import java.nio.file.Path;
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
    mixinStandardHelpOptions = true,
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

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw usageError("the flags of 'migrate' do not apply to 'migrate node'");
    }
    Path directory = dataDir.directory();
    if (reportProblems(PreflightChecks.basicProblems(directory))) {
      return FAILED;
    }
    try (HostLock _ = HostLock.acquire()) {
      ClusterSpec cluster =
          ClusterLocator.checkAndFind(directory)
              .orElseThrow(() ->
                  new IOException(
                      "there is no migrated control plane in "
                          + directory
                          + ": other hosts use '"
                          + ProgramName.NAME
                          + " join'"));
      if (cluster.runsNodes()) {
        out()
            .println(
                "This host is already a Kontiki node. If it is stopped, run '"
                    + ProgramName.NAME
                    + " up'.");
        return 0;
      }
      return addNode(cluster);
    }
  }

  private int addNode(ClusterSpec cluster) throws IOException, InterruptedException {
    StepPrinter printer = new StepPrinter(out());
    ClusterStarter starter = new ClusterStarter(this, printer, yes);
    // Check the host as a worker, because the control plane is still using its own ports.
    ClusterSpec worker =
        ClusterSpec.create(
            cluster.dataDirectory(),
            0,
            1,
            cluster.processes(),
            cluster.network(),
            cluster.ingress());
    if (!starter.runPreflight(worker.withProxyMode(cluster.proxyMode()), false)) {
      return FAILED;
    }
    SystemdServiceControl.stopStep().action().run();
    new ClusterTeardown(cluster, printer::step).stopComponents();
    starter.run(cluster.withNodes(1));
    out()
        .println(
            "This host now runs Kontiki's kubelet. Run 'kubectl uncordon "
                + cluster.network().node()
                + "'.");
    return 0;
  }
}
