package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.jspecify.annotations.Nullable;

/**
 * Restores volumes into a node's directory. A volume gets its name only when it is complete and on
 * disk, so no pod sees a part of it, and until then no pod gets an empty one in its place. No
 * existing data is deleted. Not thread-safe.
 */
public final class VolumeRestorer {
  private static final String STAGING = ".restore";

  private final Host host;
  private final Restic restic;
  private final Path root;
  private @Nullable List<Restic.Snapshot> snapshots;

  VolumeRestorer(Host host, Restic restic, Path root) {
    this.host = host;
    this.restic = restic;
    this.root = root;
  }

  void deleteLeftovers() throws IOException {
    host.delete(root.resolve(STAGING));
  }

  /**
   * Restores the volumes that a node had, except those that exist. The smallest come first, so that
   * one that fills the disk fails alone.
   *
   * @return the errors of the volumes that are not restored
   * @throws IOException if it cannot even keep pods from starting without their data
   */
  public List<String> restoreAll(Manifest manifest, String node, Consumer<String> progress)
      throws IOException {
    List<String> errors = new ArrayList<>();
    List<VolumeCopy> copies =
        manifest.volumes().stream()
            .filter(copy -> copy.node().equals(node))
            .sorted(Comparator.comparingLong(copy -> copy.details().bytes()))
            .toList();
    for (VolumeCopy copy : copies) {
      markMissing(target(copy.handle()));
    }
    for (VolumeCopy copy : copies) {
      try {
        var task =
            new NodeTask.Restore(
                copy.snapshot(), copy.handle(), copy.handle(), NodeTask.IfExists.KEEP);
        progress.accept(
            restore(task).isNew()
                ? "restored " + copy.describe(manifest)
                : "kept the existing " + copy.claim());
      } catch (IOException failed) {
        errors.add(copy.claim() + " is not restored: " + ErrorText.of(failed));
      }
    }
    return errors;
  }

  NodeTask.Restored restore(NodeTask.Restore task) throws IOException {
    Path target = target(task.target());
    if (host.exists(target) && task.ifExists() == NodeTask.IfExists.KEEP) {
      return new NodeTask.Restored(false, "");
    }
    if (snapshots == null) {
      snapshots = restic.snapshots();
    }
    String source = String.valueOf(target(task.source()).getFileName());
    // restic would succeed without restoring anything.
    if (snapshots.stream().noneMatch(snapshot -> snapshot.has(task.snapshot(), source))) {
      throw new IOException("the destination no longer has the data of volume " + source);
    }
    deleteLeftovers();
    // A killed restic may still write to its own directory for a moment.
    Path staging = root.resolve(STAGING).resolve(Long.toHexString(host.nanoTime()));
    try {
      Path volume = staging.resolve(source);
      host.createDirectory(staging);
      host.createDirectory(volume);
      host.trees().assignQuota(volume, task.target());
      restic.restore(task.snapshot(), List.of(source), staging, "volume " + source);
      if (!host.isDirectory(volume)) {
        throw new IOException("the copy of volume " + source + " is not a directory");
      }
      String replaced = task.ifExists() == NodeTask.IfExists.REPLACE ? moveAway(target) : "";
      host.move(volume, target);
      host.delete(NodeDiskDriver.missingMarker(target));
      return new NodeTask.Restored(true, replaced);
    } finally {
      deleteLeftovers();
    }
  }

  private Path target(String handle) throws IOException {
    if (!NodeDisk.isHandle(handle)) {
      throw new IOException("the backup names an invalid volume");
    }
    return root.resolve(handle);
  }

  private void markMissing(Path volume) throws IOException {
    if (!host.exists(volume)) {
      host.write(NodeDiskDriver.missingMarker(volume), new byte[0]);
    }
  }

  /** A pod that has the volume mounted keeps the old data until it is deleted. */
  private String moveAway(Path volume) throws IOException {
    if (!host.exists(volume)) {
      return "";
    }
    Path replaced =
        root.resolve(".replaced-" + volume.getFileName() + "-" + host.now().toEpochMilli());
    host.write(NodeDiskDriver.missingMarker(volume), new byte[0]);
    host.trees().clearQuota(volume, String.valueOf(volume.getFileName()));
    host.move(volume, replaced);
    return replaced.toString();
  }
}
