package kontiki.orchestrator.compose;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kontiki.base.cli.UnsupportedArguments;
import kontiki.orchestrator.compose.load.ProjectLoader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kontiki compose}: the options that select a project. */
@Command(
    name = "compose",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Run Compose files and Swarm stacks.",
      "A project becomes ordinary objects in a namespace with the project's name."
    },
    subcommands = {
      ComposeUpCommand.class,
      ComposeDownCommand.class,
      ComposePsCommand.class,
      ComposeLogsCommand.class,
      ComposeExecCommand.class,
      ComposeRunCommand.class,
      ComposeLifecycleCommand.Start.class,
      ComposeLifecycleCommand.Stop.class,
      ComposeLifecycleCommand.Restart.class,
      ComposeRmCommand.class,
      ComposePullCommand.class,
      ComposeBuildCommand.class,
      ComposeCpCommand.class,
      ComposeImportCommand.class,
      ComposePortCommand.class,
      ComposeTopCommand.class,
      ComposeVersionCommand.class,
      ComposeConfigCommand.class,
      ComposeConvertCommand.class
    },
    footer = {
      "",
      "Examples:",
      "  kontiki compose up",
      "  kontiki compose -f stack.yaml -p shop up",
      "  kontiki compose --profile debug convert"
    })
public final class ComposeCommand implements Runnable, UnsupportedArguments {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description =
          "A Compose file, or - for standard input; repeat to merge files (default: compose.yaml or"
              + " docker-compose.yml, and its override file).")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = {"-p", "--project-name"},
      paramLabel = "NAME",
      description = "The project name (default: 'name' in the file, or the directory's name).")
  private @Nullable String name;

  @Option(
      names = "--project-directory",
      paramLabel = "DIR",
      description = "The base of relative paths (default: the directory of the first file).")
  private @Nullable Path directory;

  @Option(
      names = "--env-file",
      paramLabel = "FILE",
      description = "A file of variables; can be repeated (default: .env).")
  private List<Path> envFiles = new ArrayList<>();

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Enable a profile; can be repeated.")
  private List<String> profiles = new ArrayList<>();

  @Option(
      names = "--no-ansi",
      description = "Print no control characters. This is always the case.")
  boolean noAnsi;

  @Option(
      names = {"--ansi", "--progress"},
      paramLabel = "MODE",
      description = "auto, never or plain. Progress is always plain text.")
  void progress(String[] modes) {
    if (modes.length > 0 && !modes[modes.length - 1].matches("auto|never|plain")) {
      spec.commandLine().getErr().println("Warning: progress is always printed as plain text");
    }
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Override
  public Optional<String> explainUnsupported(String argument) {
    return DockerOnlyArguments.explain(spec.name(), argument);
  }

  ProjectLoader loader(Consumer<String> warnings) {
    return new ProjectLoader(options(), Path.of("").toAbsolutePath(), System.getenv(), warnings);
  }

  private ProjectLoader.Options options() {
    return new ProjectLoader.Options(
        files, envFiles, Optional.ofNullable(directory), Optional.ofNullable(name), profiles);
  }

  /** With {@code -p}, no file is needed. */
  String projectName(Supplier<ProjectLoader> loader) {
    return name == null ? loader.get().name() : ProjectLoader.checkName(name);
  }

  /**
   * Returns whether the project is given only by its name, so that no file is read. Fails for an
   * empty path.
   */
  boolean hasOnlyName() {
    return options().files().isEmpty() && name != null;
  }
}
