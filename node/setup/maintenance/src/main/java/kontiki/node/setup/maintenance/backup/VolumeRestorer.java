package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.kubelet.volume.ReplacedVolume;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeDisk.Free;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.jspecify.annotations.Nullable;

/**
 * Restores volumes into a node's directory. A volume gets its name only when it is complete and on
 * disk, so no pod sees a part of it, and until then no pod gets an empty one in its place. No
 * existing data is deleted, and no volume is written that would fill the disk. Not thread-safe.
 */
public final class VolumeRestorer {
  private static final String STAGING = ".restore";

  /**
   * The free space that a restore always leaves is the lower of the two default eviction
   * thresholds: a share of the disk on a host's node, and a fixed size on a node of {@code up}. No
   * kubelet runs during the restore of a host, so the actual thresholds are unknown here.
   */
  private static final long MAX_RESERVED_BYTES = 1L << 30;

  private static final int RESERVED_BYTES_PERCENT = 10;
  private static final long MAX_RESERVED_INODES = 100_000;
  private static final int RESERVED_INODES_PERCENT = 5;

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

  /** Throws if the volumes that {@link #restoreAll} would write do not fit. Writes nothing. */
  public void requireSpace(Manifest manifest, String node) throws IOException {
    List<VolumeSize> sizes = new ArrayList<>();
    for (VolumeCopy copy : manifest.volumes()) {
      if (copy.node().equals(node)
          && copy.details().hostPath().isEmpty()
          && !host.exists(target(copy.handle()))) {
        sizes.add(VolumeSize.of(copy));
      }
    }
    if (!sizes.isEmpty()) {
      requireSpace(root, sizes.stream().reduce(VolumeSize::plus).orElseThrow());
    }
  }

  private void requireSpace(Path directory, VolumeSize size) throws IOException {
    Path existing = directory;
    while (!host.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    FileTrees.Space disk = host.trees().space(existing);
    long bytes = Math.min(MAX_RESERVED_BYTES, disk.totalBytes() / 100 * RESERVED_BYTES_PERCENT);
    long inodes = Math.min(MAX_RESERVED_INODES, disk.totalInodes() / 100 * RESERVED_INODES_PERCENT);
    Optional<String> shortage =
        size.shortage(
            new Free(disk.freeBytes(), bytes),
            disk.totalInodes() == 0 ? Free.UNLIMITED : new Free(disk.freeInodes(), inodes));
    if (shortage.isPresent()) {
      throw new IOException(
          "%s has too little free space: %s. Free some, or use a larger disk"
              .formatted(directory, shortage.get()));
    }
  }

  /**
   * Restores the volumes that a node had, except those that exist. The smallest come first, so that
   * one that does not fit fails alone.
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
                copy.snapshot(),
                copy.handle(),
                copy.handle(),
                NodeTask.IfExists.KEEP,
                VolumeSize.of(copy),
                "",
                NodeTask.HostPath.of(copy, true));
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
    NodeTask.HostPath hostPath = task.hostPath();
    if (hostPath != null && hostPath.inPlace()) {
      // Without the PVC's directory no pod starts, so it comes last.
      NodeTask.Restored restored = restoreHostPath(task, Path.of(hostPath.path()));
      host.createDirectory(target);
      host.delete(NodeDiskDriver.missingMarker(target));
      return restored;
    }
    if (host.exists(target) && task.ifExists() == NodeTask.IfExists.KEEP) {
      return new NodeTask.Restored(false, "");
    }
    String source = requireInSnapshot(task);
    deleteLeftovers();
    if (task.size() != null) {
      requireSpace(root, task.size());
    }
    // A killed restic may still write to its own directory for a moment.
    Path staging = root.resolve(STAGING).resolve(Long.toHexString(host.nanoTime()));
    try {
      Path volume = staging.resolve(source);
      host.createDirectory(staging);
      if (hostPath == null) {
        host.createDirectory(volume);
        host.trees().assignQuota(volume, task.target());
      }
      restic.restore(task.snapshot(), List.of(source), staging, "volume " + source);
      if (hostPath != null && !host.isDirectory(volume)) {
        Path file = staging.resolve("file");
        host.move(volume, file);
        host.createDirectory(volume);
        host.move(file, volume.resolve(String.valueOf(Path.of(hostPath.path()).getFileName())));
      }
      if (!host.isDirectory(volume)) {
        throw new IOException("the copy of volume " + source + " is not a directory");
      }
      String replaced =
          task.ifExists() == NodeTask.IfExists.REPLACE ? moveAway(target, task.owner()) : "";
      host.move(volume, target);
      host.delete(NodeDiskDriver.missingMarker(target));
      return new NodeTask.Restored(true, replaced);
    } finally {
      deleteLeftovers();
    }
  }

  /** Returns the name of a task's data in its snapshot. */
  private String requireInSnapshot(NodeTask.Restore task) throws IOException {
    if (snapshots == null) {
      snapshots = restic.snapshots();
    }
    String source = String.valueOf(target(task.source()).getFileName());
    // restic would succeed without restoring anything.
    if (snapshots.stream().noneMatch(snapshot -> snapshot.has(task.snapshot(), source))) {
      throw new IOException("the destination no longer has the data of volume " + source);
    }
    return source;
  }

  /** Returns whether a bind mount's path is a file, or a directory that is not empty. */
  public static boolean hasData(Path hostPath) throws IOException {
    if (!Files.isDirectory(hostPath)) {
      return Files.exists(hostPath);
    }
    try (Stream<Path> entries = Files.list(hostPath)) {
      return entries.findAny().isPresent();
    }
  }

  /** What the path had before stays beside it, under another name. */
  private NodeTask.Restored restoreHostPath(NodeTask.Restore task, Path given) throws IOException {
    boolean hadData = hasData(given);
    if (hadData && task.ifExists() == NodeTask.IfExists.KEEP) {
      return new NodeTask.Restored(false, "");
    }
    String source = requireInSnapshot(task);
    // This fails for a link whose target is missing, such as a disk that is not mounted.
    Path path = host.exists(given) ? given.toRealPath() : given;
    Path staging = path.resolveSibling(STAGING + "-" + task.target());
    host.delete(staging);
    if (task.size() != null) {
      requireSpace(staging, task.size());
    }
    try {
      restic.restore(task.snapshot(), List.of(source), staging, "the bind mount " + path);
      String replaced = hadData ? path + ".replaced-" + host.now().getEpochSecond() : "";
      if (hadData) {
        host.move(path, Path.of(replaced));
      } else {
        Files.deleteIfExists(path);
      }
      host.move(staging.resolve(source), path);
      return new NodeTask.Restored(true, replaced);
    } finally {
      host.delete(staging);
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

  /** The kubelet keeps the old data from now on. A pod that has it mounted goes on using it. */
  private String moveAway(Path volume, String owner) throws IOException {
    if (!host.exists(volume)) {
      return "";
    }
    var replaced =
        new ReplacedVolume(
            volume,
            host.now(),
            VolumeOwner.of(owner.isEmpty() ? new JsonObject() : Json.parseObject(owner)),
            ReplacedVolume.Cause.RESTORE);
    host.write(replaced.recordFile(), replaced.recordContent());
    host.write(NodeDiskDriver.missingMarker(volume), new byte[0]);
    host.trees().clearQuota(volume, String.valueOf(volume.getFileName()));
    host.move(volume, replaced.data());
    return replaced.data().toString();
  }
}
