package kontiki.orchestrator.cli;

import java.math.BigInteger;
import java.util.List;
import java.util.function.Supplier;
import kontiki.base.cli.OptionalCommand;
import kontiki.orchestrator.cli.auth.AuthCommand;
import kontiki.orchestrator.cli.auth.CertificateCommand;
import kontiki.orchestrator.cli.copy.CopyCommand;
import kontiki.orchestrator.cli.create.CreateCommand;
import kontiki.orchestrator.cli.create.ExposeCommand;
import kontiki.orchestrator.cli.drain.CordonCommand;
import kontiki.orchestrator.cli.drain.DrainCommand;
import kontiki.orchestrator.cli.drain.UncordonCommand;
import kontiki.orchestrator.cli.history.ObjectHistoryCommand;
import kontiki.orchestrator.cli.history.RolloutCommand;
import kontiki.orchestrator.cli.history.UndoObjectChangeCommand;
import kontiki.orchestrator.cli.modify.AnnotateCommand;
import kontiki.orchestrator.cli.modify.EditCommand;
import kontiki.orchestrator.cli.modify.LabelCommand;
import kontiki.orchestrator.cli.modify.PatchCommand;
import kontiki.orchestrator.cli.modify.SetCommand;
import kontiki.orchestrator.cli.modify.TaintCommand;
import kontiki.orchestrator.cli.problems.ProblemsCommand;
import kontiki.orchestrator.cli.stream.ExecCommand;
import kontiki.orchestrator.cli.stream.LogsCommand;
import kontiki.orchestrator.cli.stream.PortForwardCommand;
import kontiki.orchestrator.cli.stream.RunCommand;
import kontiki.orchestrator.cli.timeline.TimelineCommand;
import kontiki.orchestrator.cli.volume.DisksCommand;
import kontiki.orchestrator.cli.volume.MoveCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code kontiki ctl}: manages the objects of a cluster, like kubectl. */
@Command(
    name = "ctl",
    mixinStandardHelpOptions = true,
    preprocessor = SubcommandPreprocessor.class,
    description = "Work with the cluster's objects.",
    footer = {
      "",
      "-n, --cluster-name, --context and --kubeconfig may also come before the command.",
      "",
      "Examples:",
      "  kontiki ctl create deployment web --image nginx",
      "  kontiki ctl rollout status deployment/web",
      "  kontiki ctl expose deployment web --type NodePort --port 80",
      "  kontiki ctl exec -it deployment/web -- sh",
      "  kontiki ctl get nodes",
      "  kontiki ctl get pods -A -o wide",
      "  kontiki ctl apply -f app.yaml",
      "  kontiki ctl scale deployment/web --replicas=5",
      "  kontiki ctl edit deployment/web",
      "  kontiki ctl drain kn1 --ignore-daemonsets",
      "  kontiki ctl logs -f web-6d4cf56db6-7x2lp",
      "  kontiki ctl describe pod web-6d4cf56db6-7x2lp",
      "  kontiki ctl delete deployment web",
      "  kontiki ctl problems -A",
      "  kontiki ctl tree deployment/web",
      "  kontiki ctl claims",
      "  kontiki ctl why pod/web-6d4cf56db6-7x2lp",
      "  kontiki ctl timeline deployment/web --since 3h",
      "  kontiki ctl history deployment/web",
      "  kontiki ctl undo deployment/web --to=1234"
    })
public final class CtlCommand implements Runnable {
  private static final List<Subcommand> SUBCOMMANDS =
      List.of(
          new Subcommand("get", GetCommand.class),
          new Subcommand("describe", DescribeCommand.class),
          new Subcommand("create", CreateCommand.class),
          new Subcommand("run", RunCommand.class),
          new Subcommand("expose", ExposeCommand.class),
          new Subcommand("apply", ApplyCommand.class),
          new Subcommand("edit", EditCommand.class),
          new Subcommand("patch", PatchCommand.class),
          new Subcommand("label", LabelCommand.class),
          new Subcommand("annotate", AnnotateCommand.class),
          new Subcommand("set", SetCommand.class),
          new Subcommand("delete", DeleteCommand.class),
          new Subcommand("scale", ScaleCommand.class),
          new Subcommand("rollout", RolloutCommand.class),
          new Subcommand("wait", WaitCommand.class),
          new Subcommand("logs", LogsCommand.class),
          new Subcommand("exec", ExecCommand.class),
          new Subcommand("cp", CopyCommand.class),
          new Subcommand("port-forward", PortForwardCommand.class),
          new Subcommand("cordon", CordonCommand.class),
          new Subcommand("uncordon", UncordonCommand.class),
          new Subcommand("drain", DrainCommand.class),
          new Subcommand("taint", TaintCommand.class),
          new Subcommand("auth", AuthCommand.class),
          new Subcommand("certificate", CertificateCommand.class),
          new Subcommand("top", TopCommand.class),
          new Subcommand("events", EventsCommand.class),
          new Subcommand("problems", ProblemsCommand.class),
          new Subcommand("tree", TreeCommand.class),
          new Subcommand("claims", PvcListCommand.class),
          new Subcommand("disks", DisksCommand.class),
          new Subcommand("move", MoveCommand.class),
          new Subcommand("timeline", TimelineCommand.class),
          new Subcommand("history", ObjectHistoryCommand.class),
          new Subcommand("undo", UndoObjectChangeCommand.class),
          new Subcommand("why", ExplainSchedulingCommand.class),
          new Subcommand(
              "bench",
              () ->
                  OptionalCommand.load(
                      "kontiki.bench.api.ApiBenchCommand", "Benchmark an API server.")));

  private record Subcommand(String name, Supplier<Object> command) {
    Subcommand(String name, Class<?> type) {
      this(name, () -> type);
    }
  }

  private final List<Subcommand> subcommands;
  private CommandSpec spec = CommandSpec.create();

  /** Creates the command with all subcommands. */
  public CtlCommand() {
    this(List.of());
  }

  /**
   * Creates the command for one command line. If it names a subcommand, the others are not loaded,
   * because reading their annotations would slow down startup.
   *
   * @param arguments the process arguments, including {@code ctl}
   */
  public CtlCommand(List<String> arguments) {
    List<String> words = arguments.subList(arguments.indexOf("ctl") + 1, arguments.size());
    int at = SubcommandPreprocessor.subcommandIndex(words);
    List<Subcommand> selected =
        SUBCOMMANDS.stream()
            .filter(one -> at < words.size() && one.name().equals(words.get(at)))
            .toList();
    this.subcommands = selected.isEmpty() ? SUBCOMMANDS : selected;
  }

  @Spec
  void addSubcommands(CommandSpec commandSpec) {
    spec = commandSpec;
    subcommands.forEach(subcommand ->
        commandSpec.addSubcommand(
            subcommand.name(),
            new CommandLine(subcommand.command().get())
                .setOverwrittenOptionsAllowed(true)
                .registerConverter(int.class, text -> (int) decimal(text, Integer.SIZE))
                .registerConverter(Integer.class, text -> (int) decimal(text, Integer.SIZE))
                .registerConverter(long.class, text -> decimal(text, Long.SIZE))
                .registerConverter(Long.class, text -> decimal(text, Long.SIZE))));
  }

  /** Rejects a leading zero, because kubectl reads 010 as 8. */
  private static long decimal(String text, int bits) {
    if (!text.matches("[-+]?(0|[1-9][0-9]*)") || new BigInteger(text).bitLength() >= bits) {
      throw new TypeConversionException(
          "'" + text + "' is not a whole number of " + bits + " bits without leading zeros");
    }
    return Long.parseLong(text);
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
