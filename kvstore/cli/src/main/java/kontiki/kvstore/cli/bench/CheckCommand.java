package kontiki.kvstore.cli.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kontiki kv check}: groups etcdctl's load checks. */
@Command(
    name = "check",
    description = "Check the performance and memory usage of a cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {CheckPerfCommand.class, CheckDatascaleCommand.class})
public final class CheckCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  /** Prints the usage if no subcommand is given. */
  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
