package kontiki.node.host.supervise;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Release;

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

  /** The environment variable with the JVM options of a process that the launcher script starts. */
  public static final String JVM_OPTIONS_VARIABLE = "KONTIKI_JVM_OPTIONS";

  private ComponentLauncher() {}

  /** Returns the command line that runs this executable with {@code arguments}. */
  static List<String> command(
      JvmOptions options, ClusterDataDirLayout layout, List<String> arguments) {
    List<String> command =
        new ArrayList<>(executable(List.of(options.text(layout.temporary()).split(" "))));
    command.addAll(arguments);
    return command;
  }

  /**
   * Returns the command line that starts this executable.
   *
   * @param jvmOptions used only if there is no launcher script
   */
  public static List<String> executable(List<String> jvmOptions) {
    List<String> command = new ArrayList<>();
    String script = System.getenv(SCRIPT_VARIABLE);
    if (script != null && !script.isEmpty()) {
      command.add(script);
    } else {
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(jvmOptions);
      command.addAll(
          List.of(
              "--enable-native-access=ALL-UNNAMED",
              "--sun-misc-unsafe-memory-access=allow",
              "-cp",
              System.getProperty("java.class.path"),
              "kontiki.node.host.Main"));
    }
    return command;
  }

  /** Returns a component's environment: the cluster ID, component name, release and JVM options. */
  static SortedMap<String, String> environment(
      ClusterSpec spec, String component, JvmOptions options) {
    SortedMap<String, String> environment = identityVariables(spec, component);
    environment.put(Release.VARIABLE, Release.current().toString());
    environment.put(JVM_OPTIONS_VARIABLE, options.text(spec.layout().temporary()));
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

  /** Returns the JVM options of an etcd member that runs in its own process. */
  public static String etcdJvmOptions(Path tempDirectory) {
    return JvmOptions.ETCD.text(tempDirectory);
  }

  static SortedMap<String, String> identityVariables(ClusterSpec spec, String component) {
    SortedMap<String, String> environment = new TreeMap<>();
    environment.put(ClusterSpec.CLUSTER_VARIABLE, spec.id());
    environment.put(ClusterSpec.COMPONENT_VARIABLE, component);
    return environment;
  }
}
