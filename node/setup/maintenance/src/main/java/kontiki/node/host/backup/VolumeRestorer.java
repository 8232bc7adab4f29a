package kontiki.node.host.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.node.host.machine.DirectoryTrees;
import kontiki.node.kubelet.volume.ProjectQuotas;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.jspecify.annotations.Nullable;

/**
 * Restores volumes into a node's directory. A volume gets its name only when it is complete and on
 * disk, so no pod sees a part of it. An existing volume is never changed. Not thread-safe.
 */
final class VolumeRestorer {
  private static final String STAGING = ".restore";

  private final Restic restic;
  private final Path root;
  private @Nullable List<Restic.Snapshot> snapshots;

  VolumeRestorer(Restic restic, Path root) {
    this.restic = restic;
    this.root = root;
  }

  void deleteLeftovers() throws IOException {
    DirectoryTrees.delete(root.resolve(STAGING));
  }

  /** Returns false if the volume exists already. */
  boolean restore(NodeTask.Restore task) throws IOException {
    if (!NodeDisk.isHandle(task.source()) || !NodeDisk.isHandle(task.target())) {
      throw new IOException("the backup names an invalid volume");
    }
    Path target = root.resolve(task.target());
    if (Files.exists(target)) {
      return false;
    }
    if (snapshots == null) {
      snapshots = restic.snapshots();
    }
    // restic would succeed without restoring anything.
    if (snapshots.stream().noneMatch(one -> one.has(task.snapshot(), task.source()))) {
      throw new IOException("the destination no longer has the data of volume " + task.source());
    }
    deleteLeftovers();
    // A killed restic may still write to its own directory for a moment.
    Path staging = Files.createTempDirectory(Files.createDirectories(root.resolve(STAGING)), "");
    try {
      Path volume = Files.createDirectory(staging.resolve(task.source()));
      ProjectQuotas.assignProject(volume, task.target());
      restic.restore(task.snapshot(), List.of(task.source()), staging);
      if (!Files.isDirectory(volume, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException("the copy of volume " + task.source() + " is not a directory");
      }
      Files.move(volume, target, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.sync(root);
    } finally {
      deleteLeftovers();
    }
    return true;
  }
}
