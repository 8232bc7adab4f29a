package kontiki.node.setup.cli.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/** Runs the docker or the podman command, which take the same arguments. */
record ContainerProgram(String name) {
  static final List<String> NAMES = List.of("docker", "podman");

  /** Long enough to stop a cluster or to delete a large volume. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  ProcessBuilder command(List<String> arguments) {
    return new ProcessBuilder(Stream.concat(Stream.of(name), arguments.stream()).toList());
  }

  CommandRunner.Result tryRun(List<String> arguments) throws IOException {
    return tryRun(arguments, TIMEOUT);
  }

  CommandRunner.Result tryRun(List<String> arguments, Duration timeout) throws IOException {
    return CommandRunner.tryRun(command(arguments), "", timeout);
  }

  /** Returns the standard output, or throws if the command fails. */
  String run(String... arguments) throws IOException {
    CommandRunner.Result result = tryRun(List.of(arguments));
    if (!result.isSuccess()) {
      String errors = String.join(" ", result.errors().strip().lines().toList());
      throw new IOException("'%s %s' failed: %s".formatted(name, arguments[0], errors));
    }
    return result.output();
  }

  Optional<JsonObject> container(String container) throws IOException {
    return inspect("container", container, run("ps", "--all", "--format", "{{.Names}}"));
  }

  Optional<JsonObject> volume(String volume) throws IOException {
    return inspect("volume", volume, run("volume", "ls", "--quiet"));
  }

  /** The exit code of 'inspect' is the same for a missing object and for a failure. */
  private Optional<JsonObject> inspect(String kind, String object, String allNames)
      throws IOException {
    if (allNames.lines().noneMatch(object::equals)) {
      return Optional.empty();
    }
    Object list = Json.parse(run(kind, "inspect", object).getBytes(StandardCharsets.UTF_8));
    return JsonObject.of("items", list).objects("items").stream().findFirst();
  }
}
