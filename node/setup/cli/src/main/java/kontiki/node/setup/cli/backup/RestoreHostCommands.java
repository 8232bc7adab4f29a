package kontiki.node.setup.cli.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.Step;
import kontiki.kvstore.server.StoppedMemberSnapshot;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.bootstrap.teardown.ClusterFileRemover;
import kontiki.node.setup.bootstrap.teardown.ClusterTeardown;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.maintenance.backup.restore.HostCommands;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * Gives a restore the other commands.
 *
 * @param yes whether the user gave {@code --yes}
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
  public void step(String text) {
    printer.step(text);
  }

  @Override
  public void confirm(DataLoss loss) throws IOException {
    loss.confirm(yes, command.err());
  }

  @Override
  public void saveSnapshot(Path memberDirectory, Path file) throws IOException {
    StoppedMemberSnapshot.save(memberDirectory, file);
  }

  @Override
  public OptionalLong clusterId(Path memberDirectory) throws IOException {
    return StoppedMemberSnapshot.clusterId(memberDirectory);
  }

  @Override
  public void stop(ClusterSpec cluster) throws IOException, InterruptedException {
    List<Step> steps = new ArrayList<>();
    if (!cluster.slot().isNamed()) {
      steps.add(SystemdServiceControl.stopStep());
    }
    ClusterTeardown teardown = new ClusterTeardown(cluster, printer::step);
    steps.addAll(teardown.stopSteps(Long.MAX_VALUE));
    steps.add(new ClusterFileRemover(cluster, printer::step).temporaryFiles());
    Step.runAll(steps);
    teardown.podFailures().forEach(command::warn);
  }

  @Override
  public int run(PrintWriter out, List<String> arguments) {
    return command.runCommand(out, arguments);
  }

  @Override
  public void check(ClusterSpec cluster, boolean exists) throws IOException, InterruptedException {
    command.failIfAny(cluster.network().isHostNode() ? cluster.network().problems() : List.of());
    Step.runAll(List.of(new ClusterStarter(command, printer, yes).checkHost(cluster, exists)));
  }

  @Override
  public void start(ClusterSpec cluster) throws IOException, InterruptedException {
    Step.runAll(new ClusterStarter(command, printer, yes).start(cluster));
  }
}
