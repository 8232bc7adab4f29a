package kontiki.node.setup.supervisor;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import kontiki.base.Release;
import kontiki.node.setup.host.network.NodeBridgeNetwork;
import kontiki.node.setup.host.processes.ProcessIdentity;

/**
 * A process that the supervisor keeps running.
 *
 * @param name the name of its component, or a separate name if it runs several
 * @param node the node whose network namespace and host name it uses; empty for the host's
 * @param command the command to run
 * @param environment the variables to add
 * @param components the components that it runs, which start and stop together
 */
public record ProcessSpec(
    String name,
    Optional<String> node,
    List<String> command,
    SortedMap<String, String> environment,
    Path log,
    List<SupervisedComponent> components) {

  /** The environment variable with a hash of a process's startup flags and settings. */
  static final String SETTINGS_VARIABLE = "KONTIKI_SETTINGS";

  public static final String UNKNOWN_RELEASE = "an earlier release";

  public ProcessSpec {
    command = List.copyOf(command);
    components = List.copyOf(components);
  }

  /** Returns whether a process was started with these settings. */
  public boolean matchesSettingsOf(ProcessIdentity process) {
    return process
        .variable(SETTINGS_VARIABLE)
        .equals(Optional.ofNullable(environment.get(SETTINGS_VARIABLE)));
  }

  /** Returns whether a process runs this release. True for containerd, which has none. */
  boolean matchesReleaseOf(ProcessIdentity process) {
    String release = environment.get(Release.VARIABLE);
    return release == null || release.equals(releaseOf(process));
  }

  /** Returns the name of the release that a Kontiki process runs. */
  public static String releaseOf(ProcessIdentity process) {
    return process.variable(Release.VARIABLE).orElse(UNKNOWN_RELEASE);
  }

  /**
   * Returns the full command line, which starts a new session and enters the node's network
   * namespace and a UTS namespace with the node's name. It avoids {@code ip netns exec}, which
   * remounts /sys without cgroups and so breaks runc.
   */
  List<String> commandLine() {
    List<String> line = new ArrayList<>(List.of("setsid"));
    node.ifPresent(name ->
        line.addAll(
            List.of(
                "nsenter",
                "--net=" + NodeBridgeNetwork.namespace(name),
                "--",
                "unshare",
                "--uts",
                "--",
                "sh",
                "-c",
                "echo \"$0\" >/proc/sys/kernel/hostname && exec \"$@\"",
                name)));
    line.addAll(command);
    return line;
  }
}
