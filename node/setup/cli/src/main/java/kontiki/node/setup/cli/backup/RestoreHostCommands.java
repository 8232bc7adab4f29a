package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.base.cli.Step;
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
  public void check(ClusterSpec cluster, boolean exists) throws IOException, InterruptedException {
    command.failIfAny(cluster.network().isHostNode() ? cluster.network().problems() : List.of());
    Step.runAll(List.of(new ClusterStarter(command, printer, yes).preflight(cluster, exists)));
  }

  @Override
  public void start(ClusterSpec cluster) throws IOException, InterruptedException {
    Step.runAll(new ClusterStarter(command, printer, yes).start(cluster));
  }
}
