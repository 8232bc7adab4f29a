package kontiki.orchestrator.compose;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.cli.stream.LogsCommand;
import kontiki.orchestrator.compose.translate.ObjectNames;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose logs}: runs {@code ctl logs} with a project's label selector. */
@Command(
    name = "logs",
    description = "Print the logs of the project's services, merged by time.",
    footer = {
      "",
      "Examples:",
      "  kontiki compose logs",
      "  kontiki compose logs -f --tail 20 web db"
    })
final class ComposeLogsCommand extends AbstractComposeCommand {
  // The options are passed on by name.
  @Mixin final KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Option(
      names = {"-f", "--follow"},
      description = "Stream new log lines.")
  boolean follow;

  @Option(
      names = {"-t", "--timestamps"},
      description = "Include a timestamp on each line.")
  boolean timestamps;

  @Option(
      names = {"-n", "--tail"},
      paramLabel = "N",
      description = "Only the last N lines of all pods together, or 'all' (default).")
  String tailLines = "all";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Only lines after this RFC 3339 time, or newer than a duration such as 5m.")
  @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Only lines before this RFC 3339 time, or older than a duration such as 5m.")
  @Nullable String until;

  @Option(names = "--no-log-prefix", description = "Do not start each line with its pod.")
  boolean noPrefix;

  @Option(names = "--no-color", description = "Add no colors. This is always the case.")
  boolean noColor;

  @Parameters(paramLabel = "SERVICE", description = "Only these services.")
  private List<String> services = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    String project = projectName();
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--search",
                "--namespace=" + ObjectNames.namespace(project),
                "--selector=" + ObjectNames.selector(project, services)));
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!option.inherited()) {
        arguments.addAll(
            translate(option.longestName(), String.valueOf(option.<Object>getValue())));
      }
    }
    LogsCommand logs = new LogsCommand();
    new CommandLine(logs)
        .setCommandName(spec.qualifiedName())
        .setOut(out())
        .setErr(err())
        .parseArgs(arguments.toArray(String[]::new));
    return logs.call();
  }

  private static List<String> translate(String option, String value) {
    return switch (option) {
      case "--no-color" -> List.of();
      case "--no-log-prefix" -> List.of("--prefix=false");
      case "--tail" -> value.equals("all") ? List.of() : List.of("--tail=" + value);
      case "--since" -> List.of((value.contains(":") ? "--since-time=" : "--since=") + value);
      default -> List.of(option + "=" + value);
    };
  }
}
