package kontiki.node.setup.host.containerd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * Sets the modes of a node's directories. A pod with a user namespace is an unprivileged user of
 * the host, and runc has to reach its root file system in containerd's state directory. So other
 * users can search that path, and nothing beside it that has data of pods.
 */
final class NodeDirectoryModes {
  private NodeDirectoryModes() {}

  /** Idempotent. Directories are closed before their parents are opened. */
  static void apply(ClusterDataDirLayout layout, String node) throws IOException {
    Path runtime = layout.runtimeDirectory(node);
    Path state = runtime.resolve("state");
    set(
        "rwx------",
        layout.kubeletDirectory(node),
        layout.registryHosts(node),
        layout.cniData(node),
        runtime.resolve("root"),
        runtime.resolve("runc"),
        // Older versions of containerd create these two for all users.
        state.resolve("io.containerd.grpc.v1.cri"),
        state.resolve("io.containerd.sandbox.controller.v1.shim"));
    set("rwx--x--x", state, runtime, layout.node(node), layout.node(""));
  }

  private static void set(String mode, Path... directories) throws IOException {
    Set<PosixFilePermission> wanted = PosixFilePermissions.fromString(mode);
    for (Path directory : directories) {
      if (!Files.getPosixFilePermissions(Files.createDirectories(directory)).equals(wanted)) {
        Files.setPosixFilePermissions(directory, wanted);
      }
    }
  }
}
