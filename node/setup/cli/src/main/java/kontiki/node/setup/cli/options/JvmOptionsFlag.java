package kontiki.node.setup.cli.options;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.supervisor.JvmRole;
import kontiki.node.setup.supervisor.ProcessTopology;
import picocli.CommandLine.Option;

/** A picocli mixin for the JVM options that the user adds to this host's processes. */
final class JvmOptionsFlag {
  static final String NAME = "--jvm-options";
  private static final String ROLES = "control-plane, etcd, node or supervisor";

  @Option(
      names = NAME,
      paramLabel = "ROLE=OPTIONS",
      description = {
        "JVM options to add for " + ROLES + ", such as node=-Xmx1g. Repeatable.",
        "They are saved for later starts, and replace the role's saved options; ROLE- removes them."
      })
  private List<String> given = new ArrayList<>();

  /**
   * Returns the saved flags with these options.
   *
   * @param isJoining whether the host joins a cluster, which gives its member its own process
   * @throws IllegalArgumentException if the options would have no effect, or a JVM rejects them
   */
  ComponentArguments applyTo(ClusterSpec cluster, boolean isJoining) {
    List<String> entries =
        given.stream().map(text -> text.strip().replaceAll("\\s+", " ")).toList();
    ComponentArguments arguments = cluster.arguments().with(JvmRole.ARGUMENTS_KEY, entries);
    for (String entry : entries) {
      JvmRole role = role(entry);
      if (ComponentArguments.isRemoval(entry)) {
        continue;
      }
      if (!cluster.hasControlPlane() && (role == JvmRole.CONTROL_PLANE || role == JvmRole.ETCD)) {
        throw new IllegalArgumentException("this host is not a control plane");
      }
      if (role == JvmRole.ETCD && !isJoining && ProcessTopology.isEtcdShared(cluster)) {
        throw new IllegalArgumentException(
            "etcd runs in the control plane's process on this host: use control-plane=OPTIONS");
      }
      String options = role.options(cluster.withArguments(arguments));
      try {
        role.check(options);
      } catch (IOException rejected) {
        throw new IllegalArgumentException(
            "the JVM does not start with '" + options + "': " + rejected.getMessage(), rejected);
      }
    }
    return arguments;
  }

  private static JvmRole role(String entry) {
    return Stream.of(JvmRole.values())
        .filter(role -> entry.matches(role.flagValue() + "(-|=-\\S+( -\\S+)*)"))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "use ROLE=OPTIONS, such as node=-Xmx1g, or ROLE- to remove them; ROLE is "
                    + ROLES
                    + ", and each option starts with '-'"));
  }
}
