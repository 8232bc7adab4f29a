package kontiki.orchestrator.cli;

import kontiki.orchestrator.cli.bench.BenchCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kontiki ctl}: works with the objects of a cluster, as kubectl does. */
@Command(
    name = "ctl",
    mixinStandardHelpOptions = true,
    preprocessor = VerbPreprocessor.class,
    description = "Work with the cluster's objects.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl get nodes",
      "  kontiki ctl get pods -A -o wide",
      "  kontiki ctl apply -f app.yaml",
      "  kontiki ctl scale deployment/web --replicas=5",
      "  kontiki ctl logs -f web-6d4cf56db6-7x2lp",
      "  kontiki ctl describe pod web-6d4cf56db6-7x2lp",
      "  kontiki ctl delete deployment web",
      "  kontiki ctl tree deployment/web",
      "  kontiki ctl claims",
      "  kontiki ctl why pod/web-6d4cf56db6-7x2lp",
      "  kontiki ctl history deployment/web",
      "  kontiki ctl undo deployment/web --to=1234"
    },
    subcommands = {
      GetCommand.class,
      DescribeCommand.class,
      CreateCommand.class,
      ApplyCommand.class,
      DeleteCommand.class,
      ExposeCommand.class,
      ScaleCommand.class,
      RolloutCommand.class,
      LogsCommand.class,
      TreeCommand.class,
      ClaimsCommand.class,
      HistoryCommand.class,
      UndoCommand.class,
      BenchCommand.class
    })
public final class CtlCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  /** Made by the executable. */
  public CtlCommand() {}

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
