package kontiki.orchestrator.compose;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
      ComposePullCommand.class,
      ComposeBuildCommand.class,
      ComposeCpCommand.class,
      ComposePortCommand.class,
      ComposeTopCommand.class,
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
public final class ComposeCommand implements Runnable {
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

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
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
