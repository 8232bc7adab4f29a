package kontiki.orchestrator.compose;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.cli.stream.RemoteCommand;
import kontiki.orchestrator.cli.stream.RemoteProcess;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ServicePod;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki compose exec}: runs a command in a service's container. */
@Command(
    name = "exec",
    description = {
      "Run a command in a running container, and exit with its exit code.",
      "--env needs env in the image. --user, --workdir and --detach need sh."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki compose exec web sh",
      "  kontiki compose exec -T -u postgres db pg_dump shop >shop.sql"
    })
final class ComposeExecCommand extends AbstractComposeCommand {
  /** The exit code of Docker for a command that cannot be started. */
  private static final int CANNOT_START = 126;

  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin private final ProcessOptions process = new ProcessOptions();

  @Option(
      names = "--index",
      paramLabel = "N",
      description = "The replica, counted from 1 (default: the oldest).")
  private int index;

  @Parameters(index = "0", paramLabel = "SERVICE", description = "The service.")
  private String service = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command and its arguments.")
  private List<String> words = List.of();

  @Override
  public Integer call() throws IOException {
    List<String> command = command();
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      return ServicePod.running(client, service, index)
          .getFirst()
          .exec(new RemoteCommand(process.stdin(), process.tty(), this::warn), command);
    } catch (RemoteProcess.RuntimeFailureException e) {
      err().println("error: " + e.getMessage());
      return CANNOT_START;
    }
  }

  /** The exec API takes only a command, so each option puts a program in front of it. */
  private List<String> command() {
    List<String> command = new ArrayList<>();
    if (!process.user.isEmpty()) {
      command.addAll(ServicePod.script("as-user", List.of(process.user)));
    }
    if (!process.directory.isEmpty()) {
      command.addAll(
          List.of(
              "sh", "-c", "cd -- \"$1\" || exit 126; shift; exec \"$@\"", "sh", process.directory));
    }
    if (process.detach) {
      command.addAll(
          List.of(
              "sh",
              "-c",
              "command -v \"$1\" >/dev/null || exit 126; \"$@\" >/dev/null 2>&1 &",
              "sh"));
    }
    if (!process.variables.isEmpty()) {
      command.addAll(List.of("env", "--"));
      for (String variable : process.variables) {
        if (variable.contains("=")) {
          command.add(variable);
        } else {
          (hasFiles() ? loader().variable(variable) : Optional.ofNullable(System.getenv(variable)))
              .ifPresent(value -> command.add(variable + "=" + value));
        }
      }
    }
    command.addAll(words);
    return command;
  }
}
