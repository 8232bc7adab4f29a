package kontiki.node.proxy.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.process.CommandRunner;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Runs commands in a network namespace: that of this process, or the one that a command prefix
 * enters. Thread-safe.
 *
 * @param commandPrefix the arguments to put before each command, such as {@code nsenter
 *     --net=/run/netns/kn1 --}
 */
public record NetworkNamespaceCommandRunner(List<String> commandPrefix) {
  /** The network namespace of this process. */
  public static final NetworkNamespaceCommandRunner CURRENT =
      new NetworkNamespaceCommandRunner(List.of());

  public NetworkNamespaceCommandRunner {
    commandPrefix = List.copyOf(commandPrefix);
  }

  /** Returns the IP families that this host's kernel supports. */
  public static List<IpFamily> families() {
    return Files.exists(Path.of("/proc/net/if_inet6"))
        ? List.of(IpFamily.IPV4, IpFamily.IPV6)
        : List.of(IpFamily.IPV4);
  }

  /** Returns the full command line, for callers that run it themselves. */
  public List<String> command(String... args) {
    List<String> command = new ArrayList<>(commandPrefix);
    command.addAll(List.of(args));
    return command;
  }

  /** Runs a command and returns its standard output. Throws if it fails. */
  public String run(String... args) throws IOException {
    return runWithInput("", args);
  }

  /** Like {@link #run}, with text for standard input. */
  public String runWithInput(String input, String... args) throws IOException {
    return CommandRunner.runWithInput(input, command(args).toArray(String[]::new));
  }

  /** Runs a command and returns its result for any exit code. */
  public CommandRunner.Result tryRun(String... args) throws IOException {
    return CommandRunner.tryRun("", command(args));
  }
}
