package kontiki.orchestrator.cli;

import java.util.List;
import kontiki.orchestrator.cli.bench.BenchCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kontiki ctl}: manages the objects of a cluster, like kubectl. */
@Command(
    name = "ctl",
    mixinStandardHelpOptions = true,
    preprocessor = VerbPreprocessor.class,
    description = "Work with the cluster's objects.",
    footer = {
      "",
      "-n, --context and --kubeconfig may also come before the command.",
      "For other commands, such as edit, patch and cp, use kubectl.",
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
      "  kontiki ctl logs -f web-6d4cf56db6-7x2lp",
      "  kontiki ctl describe pod web-6d4cf56db6-7x2lp",
      "  kontiki ctl delete deployment web",
      "  kontiki ctl tree deployment/web",
      "  kontiki ctl claims",
      "  kontiki ctl why pod/web-6d4cf56db6-7x2lp",
      "  kontiki ctl history deployment/web",
      "  kontiki ctl undo deployment/web --to=1234"
    })
public final class CtlCommand implements Runnable {
  private static final List<Verb> VERBS =
      List.of(
          new Verb("get", GetCommand.class),
          new Verb("describe", DescribeCommand.class),
          new Verb("create", CreateCommand.class),
          new Verb("run", RunCommand.class),
          new Verb("expose", ExposeCommand.class),
          new Verb("apply", ApplyCommand.class),
          new Verb("delete", DeleteCommand.class),
          new Verb("scale", ScaleCommand.class),
          new Verb("rollout", RolloutCommand.class),
          new Verb("wait", WaitCommand.class),
          new Verb("logs", LogsCommand.class),
          new Verb("exec", ExecCommand.class),
          new Verb("port-forward", PortForwardCommand.class),
          new Verb("top", TopCommand.class),
          new Verb("tree", TreeCommand.class),
          new Verb("claims", ClaimsCommand.class),
          new Verb("history", HistoryCommand.class),
          new Verb("undo", UndoCommand.class),
          new Verb("bench", BenchCommand.class));

  private record Verb(String name, Class<?> type) {}

  private final List<Verb> verbs;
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
    int at = VerbPreprocessor.verbIndex(words);
    List<Verb> named =
        VERBS.stream()
            .filter(one -> at < words.size() && one.name().equals(words.get(at)))
            .toList();
    this.verbs = named.isEmpty() ? VERBS : named;
  }

  @Spec
  void addVerbs(CommandSpec own) {
    spec = own;
    verbs.forEach(verb -> own.addSubcommand(verb.name(), new CommandLine(verb.type())));
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
