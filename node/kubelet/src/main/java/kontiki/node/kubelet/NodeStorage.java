package kontiki.node.kubelet;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.pod.ImageGarbageCollector;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.VolumeLocation;
import kontiki.node.kubelet.server.DiskHandler;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.task.PeriodicTasks;
import kontiki.node.kubelet.volume.DeletedVolumeStore;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.kubelet.volume.NodeVolumeRecycler;
import kontiki.node.kubelet.volume.VolumeDiskReporter;
import kontiki.node.kubelet.volume.VolumeMigration;

/** Owns the volumes on the node's own disk, and the data that is kept of deleted ones. */
final class NodeStorage {
  final NodeDiskDriver disks;
  final DeletedVolumeStore deletedVolumes;

  /** Why volumes could not be moved to their current directory. */
  final List<String> problems;

  private final KubeletConfig config;
  private final Mounter mounts;
  private final Path directory;
  private final Duration maxDeletedAge;

  NodeStorage(KubeletConfig config, PodPaths paths, Mounter mounts, InstantSource clock)
      throws IOException {
    this.config = config;
    this.mounts = mounts;
    problems = new VolumeMigration(new VolumeLocation(config.rootDir()), mounts).run();
    directory = paths.disks();
    maxDeletedAge = config.settings().pods().deletedVolumeMaxAge();
    disks = NodeDiskDriver.open(directory, mounts);
    deletedVolumes = DeletedVolumeStore.open(directory, maxDeletedAge, clock);
  }

  /** Returns the handler of the kubelet's routes for these volumes. */
  DiskHandler handler(ImageGarbageCollector images) {
    return new DiskHandler(
        disks,
        deletedVolumes,
        new NodeVolumeRecycler(config.rootDir(), mounts),
        new VolumeDiskReporter(
            directory,
            config.rootDir(),
            images::filesystems,
            config.settings().resources().pressure().thresholds(),
            maxDeletedAge));
  }

  void start(PeriodicTasks tasks) {
    tasks.repeat("deleted-volumes", () -> deletedVolumes.sync(config.rootDir()));
  }
}
