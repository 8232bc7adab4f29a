package kontiki.node.setup.cli.upgrade;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import kontiki.kvstore.api.upgrade.UpgradeSnapshotFiles;
import kontiki.kvstore.server.UpgradeSnapshot;
import kontiki.node.setup.maintenance.backup.LocalSnapshots;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * Saves a member's snapshot from before an upgrade as a local snapshot of its cluster. It
 * recognizes the cluster by the path alone, because the supervisor that has started the member may
 * be of an earlier release.
 */
public final class ClusterSnapshotKeeper implements UpgradeSnapshot.ClusterKeeper {
  @Override
  public Optional<Path> save(Path dataDirectory, UpgradeSnapshotFiles.Writer snapshot)
      throws IOException, InterruptedException {
    Path directory = dataDirectory.toAbsolutePath().normalize();
    if (directory.getNameCount() < 2) {
      return Optional.empty();
    }
    String name = String.valueOf(directory.getFileName());
    var layout =
        new ClusterDataDirLayout(
            Objects.requireNonNull(Objects.requireNonNull(directory.getParent()).getParent()));
    if (!layout.store(name).equals(directory)) {
      return Optional.empty();
    }
    // The spec in a copy of a data directory names the original.
    Optional<ClusterSpec> cluster =
        ClusterSpec.read(layout.spec()).filter(spec -> spec.layout().equals(layout));
    return cluster.isEmpty()
        ? Optional.empty()
        : Optional.of(new LocalSnapshots(cluster.get()).takeBeforeUpgrade(snapshot::writeTo));
  }
}
