package kontiki.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import kontiki.base.cli.GroupCommand;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.workload.ChaosWorkloadKind;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki chaos}: injects faults into a cluster and checks its guarantees. */
@Command(
    name = "chaos",
    description = "Inject faults into a cluster and check its guarantees.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ChaosRunCommand.class,
      ChaosCommand.ListCommand.class,
      ChaosCommand.CheckCommand.class,
      ChaosReportCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki chaos run --members 3 --time 60 --faults all",
      "  kontiki chaos run --faults kill-leader,partition --seed 42",
      "  sudo kontiki chaos run --faults stalled-disk-leader,huge-delete --max-pause 3000",
      "  kontiki chaos run --executable /usr/bin/etcd",
      "  kontiki chaos run --containers --members 5",
      "  kontiki chaos run --endpoints HOST:2379 --cacert ca.crt --cert c.crt --key c.key",
      "  sudo kontiki chaos run --target cluster --time 60",
      "  kontiki chaos check kontiki-chaos-2a/history.jsonl",
      "  kontiki chaos report kontiki-chaos-2a",
    })
public final class ChaosCommand extends GroupCommand {
  private static final int VALID = 0;
  private static final int NOT_VALID = 1;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = picocli.CommandLine.ScopeType.INHERIT,
      description = "Show this help.")
  boolean help;

  @Command(name = "list", description = "List the faults and the workloads.")
  static final class ListCommand implements Runnable {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      var out = spec.commandLine().getOut();
      out.println("Faults:");
      for (var kind : FaultKind.values()) {
        out.printf("  %-19s %s%n", kind.flag(), kind.description());
      }
      out.println("Workloads:");
      for (var kind : ChaosWorkloadKind.values()) {
        out.printf("  %-19s %s%n", kind.flag(), kind.description());
      }
      out.println("Checkers for registers: linearizable, lost-writes, watches");
      out.println("Checkers for append: transactions");
      out.println("Checkers for bank: bank");
      out.println("Checkers for locks: locks");
      out.println("Checkers for kubernetes: objects, watches");
      out.println("Checkers for every run: revisions, work");
      out.println("Checkers for --max-pause: pauses");
      out.println("Checkers for a full cluster (--target cluster): objects, watches, leases,");
      out.println("  pod-names, convergence, service, names, recovery, work");
      out.flush();
    }
  }

  @Command(
      name = "check",
      description = {
        "Check a recorded history again.",
        "Exits with 0 if every checker finds the history valid."
      })
  static final class CheckCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "HISTORY", description = "The JSON Lines history file of a run.")
    private Path history = Path.of("history.jsonl");

    @Override
    public Integer call() throws IOException {
      var verdicts = HistoryCheckers.check(HistoryFile.read(history));
      return printVerdicts(verdicts, spec.commandLine());
    }
  }

  /** Prints the verdicts and returns the exit code. */
  static int printVerdicts(List<CheckerVerdict> verdicts, CommandLine command) {
    var out = command.getOut();
    for (var verdict : verdicts) {
      switch (verdict) {
        case CheckerVerdict.Valid valid ->
            out.printf("valid      %-13s %s%n", valid.checker(), valid.summary());
        case CheckerVerdict.Undecided undecided ->
            out.printf("undecided  %-13s %s%n", undecided.checker(), undecided.summary());
        case CheckerVerdict.Invalid invalid -> {
          out.printf("INVALID    %-13s %s%n", invalid.checker(), invalid.summary());
          invalid.evidence().stream().limit(20).forEach(line -> out.println("           " + line));
        }
      }
    }
    out.flush();
    if (HistoryCheckers.isValid(verdicts)) {
      return VALID;
    }
    command.getErr().println("error: " + HistoryCheckers.problems(verdicts));
    return NOT_VALID;
  }
}
