package kontiki.node.setup.supervisor;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import kontiki.base.Release;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * Builds the command line and environment that run a component, through the launcher script or else
 * with this process's JVM and class path.
 */
public final class ComponentLauncher {

  /** The command that runs several components in one process. */
  public static final String TOGETHER = "together";

  /** The argument that separates those components. */
  public static final String SEPARATOR = "+";

  /** The environment variable with the path of the launcher script. */
  public static final String SCRIPT_VARIABLE = "KONTIKI_LAUNCHER";

  /** The environment variable with JVM options that the launcher script appends to its own. */
  public static final String JVM_OPTIONS_VARIABLE = "KONTIKI_JVM_OPTIONS";

  /** The environment variable with the command that sets a process's JVM options, without them. */
  public static final String JVM_COMMAND_VARIABLE = "KONTIKI_JVM_COMMAND";

  /** The environment variable with the directory for a JVM's temporary files and crash logs. */
  public static final String TEMP_DIRECTORY_VARIABLE = "KONTIKI_TMPDIR";

  private ComponentLauncher() {}

  /**
   * Returns the command line that runs this executable with {@code arguments}.
   *
   * @param jvmOptions separated by spaces; used only if there is no launcher script
   */
  public static List<String> command(String jvmOptions, List<String> arguments) {
    List<String> command = new ArrayList<>();
    String script = System.getenv(SCRIPT_VARIABLE);
    if (script != null && !script.isEmpty()) {
      command.add(script);
    } else {
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(jvmOptions.isEmpty() ? List.of() : List.of(jvmOptions.split(" ")));
      command.addAll(
          List.of(
              "--enable-native-access=ALL-UNNAMED",
              "--sun-misc-unsafe-memory-access=allow",
              "-cp",
              System.getProperty("java.class.path"),
              "kontiki.node.host.Main"));
    }
    command.addAll(arguments);
    return command;
  }

  /** Returns a process's environment: the cluster ID, its name, the release and JVM settings. */
  static SortedMap<String, String> environment(ClusterSpec spec, String component, JvmRole role) {
    SortedMap<String, String> environment = identityVariables(spec, component);
    environment.put(Release.VARIABLE, Release.current().toString());
    // Also set if empty: the process must not inherit the options of the one that starts it.
    environment.put(JVM_OPTIONS_VARIABLE, role.options(spec));
    environment.put(
        JVM_COMMAND_VARIABLE, spec.slot().command("up") + " --jvm-options " + role.flagValue());
    environment.put(TEMP_DIRECTORY_VARIABLE, spec.layout().temporary().toString());
    return environment;
  }

  /** Adds a hash of the settings, so that a supervisor can detect outdated ones in a process. */
  static SortedMap<String, String> withSettingsHash(
      SortedMap<String, String> environment, Object settings) {
    environment.put(
        ProcessSpec.SETTINGS_VARIABLE,
        UUID.nameUUIDFromBytes(settings.toString().getBytes(StandardCharsets.UTF_8)).toString());
    return environment;
  }

  static SortedMap<String, String> identityVariables(ClusterSpec spec, String component) {
    SortedMap<String, String> environment = new TreeMap<>();
    environment.put(ClusterSpec.CLUSTER_VARIABLE, spec.id());
    environment.put(ClusterSpec.COMPONENT_VARIABLE, component);
    return environment;
  }
}
