package kontiki.orchestrator.cli.copy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.files.ClassPathText;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.stream.RemoteCommand;
import kontiki.orchestrator.cli.stream.RemoteProcess;
import org.jspecify.annotations.Nullable;

/** Runs shell scripts in a container. */
@FunctionalInterface
public interface ContainerShell {
  /** Runs a command, and fails with its error output unless it succeeds. */
  void run(List<String> command, @Nullable InputStream input, RemoteProcess.Output output)
      throws IOException;

  /** Returns the shell of a pod's container, which errors call by its name. */
  static ContainerShell of(CtlApiConnection session, CtlFetchedObject pod, String container) {
    return (command, input, output) -> {
      ByteArrayOutputStream errors = new ByteArrayOutputStream();
      RemoteCommand streams =
          new RemoteCommand(
              input,
              (content, isError) -> {
                if (!isError) {
                  output.write(content, false);
                } else if (errors.size() < 4096) {
                  errors.writeBytes(content);
                }
              });
      try {
        int code = streams.run(session, RemoteProcess.execPath(pod, container, command));
        if (code != 0) {
          throw new IOException(
              "%s: exit code %d: %s"
                  .formatted(container, code, errors.toString(StandardCharsets.UTF_8).strip()));
        }
      } catch (RemoteProcess.RuntimeFailureException e) {
        throw new IOException(
            container + ": this command needs sh in the image: " + e.getMessage(), e);
      }
    };
  }

  /** Returns the command that runs a script from the resources of this class's package. */
  static List<String> script(Class<?> owner, String name, List<String> arguments) {
    String text =
        ClassPathText.lines(owner, name + ".sh").stream()
            .filter(line -> !line.startsWith("#"))
            .collect(Collectors.joining("\n"));
    return Stream.concat(Stream.of("sh", "-c", text, name), arguments.stream()).toList();
  }
}
