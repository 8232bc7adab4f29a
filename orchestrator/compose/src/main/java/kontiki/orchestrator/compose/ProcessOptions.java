package kontiki.orchestrator.compose;

import java.util.List;
import kontiki.base.platform.Platform;
import kontiki.base.platform.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that {@code exec} and {@code run} share. */
final class ProcessOptions {
  @Option(
      names = {"-d", "--detach"},
      description = "Run the command in the background.")
  boolean detach;

  @Option(
      names = {"-e", "--env"},
      paramLabel = "NAME[=VALUE]",
      description = "Set a variable; without a value, to that of the environment or .env.")
  List<String> variables = List.of();

  @Option(
      names = {"-u", "--user"},
      paramLabel = "USER[:GROUP]",
      description = "Run the command as this user; 'run' needs numeric IDs.")
  String user = "";

  @Option(
      names = {"-w", "--workdir"},
      paramLabel = "DIR",
      description = "The command's working directory.")
  String directory = "";

  @Option(
      names = {"-T", "--no-tty", "--no-TTY"},
      description = "Do not allocate a terminal.")
  private boolean noTty;

  @Option(
      names = {"-t", "--tty"},
      fallbackValue = "true",
      description = "Allocate a terminal if input and output are one (default: true).")
  private @Nullable Boolean tty;

  @Option(
      names = {"-i", "--interactive"},
      fallbackValue = "true",
      description = "Pass standard input to the command (default: true).")
  private @Nullable Boolean interactive;

  /** The options after the service's name belong to its command. */
  @Spec(Spec.Target.MIXEE)
  void stopAtService(CommandSpec spec) {
    spec.parser().stopAtPositional(true);
  }

  boolean stdin() {
    return !detach && !Boolean.FALSE.equals(interactive);
  }

  boolean tty() {
    return stdin()
        && !noTty
        && !Boolean.FALSE.equals(tty)
        && Platform.terminal().isAttached(Terminal.STDIN)
        && Platform.terminal().isAttached(Terminal.STDOUT);
  }
}
