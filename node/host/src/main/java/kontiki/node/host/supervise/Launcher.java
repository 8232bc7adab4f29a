package kontiki.node.host.supervise;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Release;

/** How a role of this executable is run: through the launcher script, or as this process was. */
public final class Launcher {

  /** The command that runs several roles in one process... */
  public static final String TOGETHER = "together";

  /** ...and the word between them. */
  public static final String AND = "+";

  /** The variable that says where the launcher script is. */
  public static final String SCRIPT = "KONTIKI_LAUNCHER";

  /** The variable with the Java options of a process that the launcher script starts. */
  public static final String OPTIONS = "KONTIKI_JVM_OPTIONS";

  private Launcher() {}

  /** The command line for {@code arguments}, in a session of its own. */
  static List<String> command(JvmOptions options, Layout layout, List<String> arguments) {
    List<String> command = new ArrayList<>();
    String script = System.getenv(SCRIPT);
    if (script != null && !script.isEmpty()) {
      command.add(script);
    } else {
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of(options.text(layout.temporary()).split(" ")));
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

  /** The environment of a role: its mark, its release, and its Java options. */
  static SortedMap<String, String> environment(
      ClusterSpec spec, String component, JvmOptions options) {
    SortedMap<String, String> environment = mark(spec, component);
    environment.put(Release.VARIABLE, Release.own().toString());
    environment.put(OPTIONS, options.text(spec.layout().temporary()));
    return environment;
  }

  /** Adds the variable by which a supervisor sees that a process has outdated settings. */
  static SortedMap<String, String> withSettings(
      SortedMap<String, String> environment, Object settings) {
    environment.put(
        ProcessSpec.SETTINGS,
        UUID.nameUUIDFromBytes(settings.toString().getBytes(StandardCharsets.UTF_8)).toString());
    return environment;
  }

  /** The Java options of a member of the store that has a process for itself. */
  public static String storeOptions(Path temporary) {
    return JvmOptions.ETCD.text(temporary);
  }

  static SortedMap<String, String> mark(ClusterSpec spec, String component) {
    SortedMap<String, String> environment = new TreeMap<>();
    environment.put(ClusterSpec.CLUSTER_VARIABLE, spec.id());
    environment.put(ClusterSpec.COMPONENT_VARIABLE, component);
    return environment;
  }
}
