package kontiki.node.host.supervise;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import kontiki.node.host.machine.Fabric;
import kontiki.node.host.machine.ProcessIdentity;

/**
 * One process that the supervisor keeps running.
 *
 * @param name that of its component, or one of its own where several live in it
 * @param node whose network and host name it has; empty for those of the machine
 * @param command what to run
 * @param environment variables to add
 * @param components what lives in it; they begin and end together
 */
public record ProcessSpec(
    String name,
    Optional<String> node,
    List<String> command,
    SortedMap<String, String> environment,
    Path log,
    List<Component> components) {

  /** The variable with a hash of the flags and settings that a process was started with. */
  static final String SETTINGS = "KONTIKI_SETTINGS";

  public ProcessSpec {
    command = List.copyOf(command);
    components = List.copyOf(components);
  }

  /** Whether a process was started with these settings. */
  public boolean isFollowedBy(ProcessIdentity process) {
    return process.variable(SETTINGS).equals(Optional.ofNullable(environment.get(SETTINGS)));
  }

  /**
   * The whole command line, in a session of its own. It enters the node's network, and a UTS
   * namespace with the node's name. Not by {@code ip netns exec}, which mounts /sys anew without
   * control groups: runc then fails.
   */
  List<String> commandLine() {
    List<String> line = new ArrayList<>(List.of("setsid"));
    node.ifPresent(name ->
        line.addAll(
            List.of(
                "nsenter",
                "--net=" + Fabric.namespace(name),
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
