package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.EvictionThreshold;
import kontiki.orchestrator.objects.volume.VolumeDisk;

/**
 * Reports how much a restore may write to the node's volumes without causing disk pressure.
 * Thread-safe.
 *
 * @param rootDir the kubelet's directory, whose file system the signals {@code nodefs.*} cover
 * @param imageFilesystems a path on each file system that the signals {@code imagefs.*} cover
 */
public record VolumeDiskReporter(
    Path disks,
    Path rootDir,
    Supplier<List<Path>> imageFilesystems,
    List<EvictionThreshold> thresholds,
    Duration keepsDataFor) {

  public VolumeDisk report() throws IOException {
    FilesystemSpace space = FilesystemSpace.of(Files.createDirectories(disks));
    long bytes;
    long inodes;
    if (isOn(rootDir)) {
      bytes = threshold(EvictionSignal.NODE_DISK, space.capacityBytes());
      inodes = threshold(EvictionSignal.NODE_INODES, space.inodes());
    } else {
      bytes = space.capacityBytes() / 100 * DeletedVolumeStore.MIN_FREE_PERCENT;
      inodes = space.inodes() / 100 * DeletedVolumeStore.MIN_FREE_PERCENT;
    }
    for (Path images : imageFilesystems.get()) {
      if (isOn(images)) {
        bytes = Math.max(bytes, threshold(EvictionSignal.IMAGE_DISK, space.capacityBytes()));
        inodes = Math.max(inodes, threshold(EvictionSignal.IMAGE_INODES, space.inodes()));
      }
    }
    return new VolumeDisk(
        (Long) Files.getAttribute(disks, "unix:dev"),
        new VolumeDisk.Free(space.availableBytes(), bytes),
        space.inodes() == 0
            ? VolumeDisk.Free.UNLIMITED
            : new VolumeDisk.Free(space.inodesFree(), inodes),
        DirectoryListing.of(disks, "pvc-*").stream()
            .map(volume -> String.valueOf(volume.getFileName()))
            .toList(),
        keepsDataFor);
  }

  private boolean isOn(Path filesystem) throws IOException {
    return DeletedVolumeStore.isOnSameFilesystem(disks, filesystem);
  }

  private long threshold(EvictionSignal signal, long capacity) {
    return thresholds.stream()
        .filter(each -> each.signal() == signal)
        .mapToLong(each -> each.minAvailable().resolve(capacity))
        .max()
        .orElse(0);
  }
}
