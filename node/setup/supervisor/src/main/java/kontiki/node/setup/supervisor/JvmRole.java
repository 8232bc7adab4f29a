package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * The kinds of process to which a user can add JVM options. The launcher script appends those to
 * the default options in {@code node/executable/jvm}.
 */
public enum JvmRole {
  CONTROL_PLANE("control-plane", "apiserver"),
  ETCD("etcd", "etcd"),
  NODE("node", "kubelet"),
  SUPERVISOR("supervisor", "supervise");

  /** The key in a cluster's saved arguments. Its entries have the form {@code ROLE=OPTIONS}. */
  public static final String ARGUMENTS_KEY = "jvm";

  private final String flagValue;
  private final String command;

  JvmRole(String flagValue, String command) {
    this.flagValue = flagValue;
    this.command = command;
  }

  public String flagValue() {
    return flagValue;
  }

  /** Returns the user's options, separated by spaces. Empty if there are none. */
  public String options(ClusterSpec spec) {
    return spec.arguments().of(ARGUMENTS_KEY).stream()
        .filter(entry -> entry.startsWith(flagValue + "="))
        .map(entry -> entry.substring(flagValue.length() + 1))
        .collect(Collectors.joining(" "));
  }

  /**
   * Starts a JVM of this role with these options, and lets it print its help.
   *
   * @throws IOException if that fails, with the JVM's message
   */
  public void check(String options) throws IOException {
    List<String> line =
        new ArrayList<>(List.of("env", ComponentLauncher.JVM_OPTIONS_VARIABLE + "=" + options));
    line.addAll(ComponentLauncher.command(options, List.of(command, "--help")));
    CommandRunner.Result result = CommandRunner.tryRun("", line);
    // With an option such as -version, the JVM exits successfully without running the program.
    if (!result.isSuccess() || !result.output().contains("Usage: kontiki")) {
      throw new IOException(
          (result.errors() + result.output()).lines().limit(2).collect(Collectors.joining("; ")));
    }
  }
}
