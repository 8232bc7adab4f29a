package kontiki.node.proxy.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Runs commands in a network namespace: that of this process, or the one that a command prefix
 * enters. Thread-safe.
 *
 * @param into the arguments to put before each command, such as {@code nsenter --net=/run/netns/kn1
 *     --}
 */
public record Surroundings(List<String> into) {
  /** The network namespace of this process. */
  public static final Surroundings HERE = new Surroundings(List.of());

  public Surroundings {
    into = List.copyOf(into);
  }

  /** Returns the IP families that this host's kernel supports. */
  public static List<IpFamily> families() {
    return Files.exists(Path.of("/proc/net/if_inet6"))
        ? List.of(IpFamily.IPV4, IpFamily.IPV6)
        : List.of(IpFamily.IPV4);
  }

  /** Returns the full command line, for callers that run it themselves. */
  public List<String> command(String... words) {
    List<String> command = new ArrayList<>(into);
    command.addAll(List.of(words));
    return command;
  }

  /** Runs a command and returns its standard output. Throws if it fails. */
  public String run(String... words) throws IOException {
    return runWith("", words);
  }

  /** Like {@link #run}, with text for standard input. */
  public String runWith(String input, String... words) throws IOException {
    return Program.runWith(input, command(words).toArray(String[]::new));
  }

  /** Runs a command and returns its result for any exit code. */
  public Program.Result attempt(String... words) throws IOException {
    return Program.attempt("", command(words));
  }
}
