package kontiki.e2e.compose;

import java.util.List;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Result;

/**
 * A Compose project, on which {@code kontiki compose} runs on a host.
 *
 * @param variables the command's environment variables, as NAME=VALUE
 * @param selection the flags that select the project
 * @param stdin the command's input
 */
record Project(Host host, List<String> variables, List<String> selection, String stdin) {

  /** Returns a project from the directory "compose" of the resources. */
  static Project fromResources(Host host, String name) {
    String directory = LocalCommands.resource("compose/" + name).toString();
    return new Project(host, List.of(), List.of("--project-directory", directory), "");
  }

  /** Returns a project that has no file, so that commands find it in the cluster. */
  static Project named(Host host, String name) {
    return new Project(host, List.of(), List.of("-p", name), "");
  }

  /** Returns this project with a file that is read from stdin. */
  Project withFile(String yaml) {
    return new Project(host, variables, LocalCommands.concat(selection, "-f", "-"), yaml);
  }

  /** Returns this project with these services, which may merge *kubia and mount a, b, c and d. */
  Project withServices(String services) {
    return withFile(
        """
        x-kubia: &kubia {image: kontiki/kubia, restart: always, stop_grace_period: 1s}
        services: {%s}
        volumes: {a: {}, b: {}, c: {}, d: {}}
        """
            .formatted(services));
  }

  Project withVariable(String name, String value) {
    return new Project(host, LocalCommands.concat(variables, name + "=" + value), selection, stdin);
  }

  Project withInput(String text) {
    return new Project(host, variables, selection, text);
  }

  /** Runs a subcommand. The arguments are as for {@link Host#kontiki}. */
  Result compose(String line, String... more) {
    return host.run(Host.DEFAULT_TIMEOUT, stdin, command(line, more));
  }

  /** Returns the command that {@link #compose} runs. */
  List<String> command(String line, String... more) {
    List<String> program =
        LocalCommands.concat(
            LocalCommands.concat(List.of("env"), variables), host.launcher(), "compose");
    return LocalCommands.concat(
        LocalCommands.concat(program, selection), LocalCommands.words(line, more));
  }

  /** Returns the URL of the published port that {@code ps} prints, without a path. */
  String url() {
    Result services = compose("ps");
    return Pattern.compile("10\\.200\\.\\d+\\.\\d+:\\d+")
        .matcher(services.output())
        .results()
        .map(address -> "http://" + address.group())
        .findFirst()
        .orElseThrow(() -> new AssertionError("no port is published: " + services));
  }
}
