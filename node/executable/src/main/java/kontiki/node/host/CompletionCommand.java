package kontiki.node.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import kontiki.node.setup.cli.completion.CommandCompleter;
import kontiki.node.setup.cli.completion.Completion;
import kontiki.node.setup.cli.completion.ShellLine;
import kontiki.node.setup.spec.HostClusters;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code kontiki completion}: prints a shell's completion script. On each Tab, the script runs
 * {@code kontiki __complete LINE}, so it does not change when commands do.
 */
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = {
      "Print a completion script for a shell.",
      "It completes commands, options and their values, resource types, object names,",
      "namespaces, contexts and cluster names."
    },
    footer = {
      "",
      "Examples:",
      "  source <(kontiki completion bash)    in ~/.bashrc",
      "  source <(kontiki completion zsh)     in ~/.zshrc",
      "  kontiki completion fish > ~/.config/fish/completions/kontiki.fish"
    })
public final class CompletionCommand implements Callable<Integer> {
  /** The hidden command that the scripts run. */
  static final String REQUEST = "__complete";

  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

  /** The supported shells. */
  enum Shell {
    bash,
    zsh,
    fish
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "SHELL", description = "One of ${COMPLETION-CANDIDATES}.")
  private Shell shell = Shell.bash;

  @Override
  public Integer call() throws IOException {
    try (InputStream script = Completion.class.getResourceAsStream("kontiki." + shell)) {
      PrintWriter out = spec.commandLine().getOut();
      out.print(new String(Objects.requireNonNull(script).readAllBytes(), StandardCharsets.UTF_8));
      out.flush();
    }
    return 0;
  }

  /**
   * Responds to a script. The first line is the fallback, and each further line is a value.
   *
   * @param request the command line up to the cursor; bash adds the text that it will replace
   */
  static void respond(List<String> request, PrintWriter out) {
    ShellLine line = ShellLine.parse(request.getFirst(), System.getenv());
    List<String> arguments = Main.withoutHelpCommand(line.arguments());
    Completion completion =
        new CommandCompleter(HostClusters.LOCAL, LOOKUP_TIMEOUT)
            .complete(model(arguments), arguments, line.current());
    out.println(completion.fallback().name().toLowerCase(Locale.ROOT));
    for (String value : completion.values()) {
      if (request.size() == 1) {
        out.println(value);
      } else {
        line.bashReplacement(request.get(1), value).ifPresent(out::println);
      }
    }
  }

  /** Builds the command that the arguments name, or else only the names of all commands. */
  static CommandSpec model(List<String> arguments) {
    String[] words = arguments.toArray(String[]::new);
    CommandLine root = Main.newCommandLine();
    Main.findCommand(words)
        .ifPresentOrElse(
            entry -> entry.addTo(root, words),
            () ->
                CommandTable.ENTRIES.stream()
                    .filter(entry -> !entry.group().isEmpty())
                    .forEach(entry -> root.addSubcommand(entry.name(), CommandSpec.create())));
    return root.getCommandSpec();
  }
}
