package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;

/**
 * Runs many commands of {@code ip} or {@code bridge} in few processes, since a node has a route for
 * each other node. A failed command does not stop the later ones. Commands must be built from
 * validated values. Not thread-safe.
 */
final class IpBatch {
  /** Keeps each process far below the command timeout. */
  private static final int COMMANDS_PER_PROCESS = 2_000;

  /** Follows a command's error message, and ends with its line number. */
  private static final String FAILED = "Command failed -:";

  private final NetworkNamespaceCommandRunner node;
  private final String program;
  private final List<String> commands = new ArrayList<>();

  IpBatch(NetworkNamespaceCommandRunner node, String program) {
    this.node = node;
    this.program = program;
  }

  /** Adds a command without the program's name, such as {@code route del 10.244.1.0/24}. */
  void add(String command) {
    commands.add(command);
  }

  /** Runs all commands, and throws if one has failed. */
  void run() throws IOException {
    Map<String, String> errors = tryRun();
    if (!errors.isEmpty()) {
      throw new IOException(errors.values().iterator().next());
    }
  }

  /** Runs all commands, and returns the error of each that has failed. */
  Map<String, String> tryRun() throws IOException {
    Map<String, String> errors = new LinkedHashMap<>();
    for (int first = 0; first < commands.size(); first += COMMANDS_PER_PROCESS) {
      int end = Math.min(first + COMMANDS_PER_PROCESS, commands.size());
      errors.putAll(tryRun(commands.subList(first, end)));
    }
    return errors;
  }

  private Map<String, String> tryRun(List<String> lines) throws IOException {
    CommandRunner.Result result =
        CommandRunner.tryRun(
            String.join("\n", lines) + "\n", node.command(program, "-force", "-batch", "-"));
    Map<String, String> errors = new LinkedHashMap<>();
    String message = "";
    for (String line : result.errors().lines().toList()) {
      if (line.startsWith(FAILED)) {
        String command = lines.get(Integer.parseInt(line.substring(FAILED.length())) - 1);
        errors.put(command, "%s %s failed: %s".formatted(program, command, message));
        message = "";
      } else {
        message = line;
      }
    }
    // After a syntax error, the program exits without a line number.
    if (!result.isSuccess() && (errors.isEmpty() || !message.isEmpty())) {
      throw new IOException(program + " failed: " + result.lastLine());
    }
    return errors;
  }
}
