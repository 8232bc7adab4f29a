package kontiki.node.setup.host.preflight;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.host.containerd.ContainerdDropIns;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/** Mounts an overlay where a node keeps its images, as containerd does for each container. */
final class OverlayCheck {
  /** Only the script sees the mount. It creates nothing but directories. */
  private static final String SCRIPT =
      """
      trial=$(mktemp -d "$0/.kontiki-overlay.XXXXXX") && cd "$trial" || exit 1
      trap 'umount merged 2>/dev/null; cd /; rm -rf "$trial"' EXIT
      trap 'exit 1' INT TERM HUP
      mkdir one two upper work merged || exit 1
      mount -t overlay -o lowerdir=one:two,upperdir=upper,workdir=work overlay merged && mkdir merged/new || exit 2
      """;

  private static final int MOUNT_FAILED = 2;

  private OverlayCheck() {}

  /** Returns why no pod could start on the node. Needs root. */
  static Optional<String> problem(ClusterDataDirLayout layout, String node) throws IOException {
    if (!new ContainerdDropIns(layout, node).snapshotter().equals(ContainerdDropIns.OVERLAYFS)) {
      return Optional.empty();
    }
    Path directory = layout.runtimeDirectory(node).resolve("root");
    while (!Files.exists(directory)) {
      directory = Objects.requireNonNull(directory.getParent());
    }
    CommandRunner.Result result =
        CommandRunner.tryRun(
            "", List.of("unshare", "--mount", "--", "sh", "-c", SCRIPT, directory.toString()));
    if (result.isSuccess()) {
      return Optional.empty();
    } else if (result.exitCode() != MOUNT_FAILED) {
      return Optional.of(
          "cannot try an overlay mount in %s: %s".formatted(directory, result.firstError()));
    }
    return Optional.of(
        ("no pod can start, because the file system of %s (%s) cannot hold overlayfs layers (%s):"
             + " use a --data-dir on ext4 or XFS, or set containerd's snapshotter to \"native\" in"
             + " %s/native.toml")
            .formatted(
                directory,
                Files.getFileStore(directory).type(),
                result.firstError(),
                layout.nodeSettings().resolve(ContainerdDropIns.DIRECTORY)));
  }
}
