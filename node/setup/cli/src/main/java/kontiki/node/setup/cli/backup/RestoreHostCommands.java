package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.maintenance.backup.restore.HostCommands;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * Gives a restore the other commands.
 *
 * @param yes whether to install missing packages without asking
 */
record RestoreHostCommands(HostCommand command, StepPrinter printer, boolean yes)
    implements HostCommands {
  @Override
  public PrintWriter out() {
    return command.out();
  }

  @Override
  public void warn(String warning) {
    command.warn(warning);
  }

  @Override
  public int run(PrintWriter out, List<String> arguments) {
    return command.runCommand(out, arguments);
  }

  @Override
  public boolean check(ClusterSpec cluster, boolean exists)
      throws IOException, InterruptedException {
    return !command.reportProblems(
            cluster.network().isHostNode() ? cluster.network().problems() : List.of())
        && new ClusterStarter(command, printer, yes).runPreflight(cluster, exists);
  }

  @Override
  public void start(ClusterSpec cluster) throws IOException, InterruptedException {
    new ClusterStarter(command, printer, yes).run(cluster);
  }
}
