package kontiki.node.kubelet.stats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.files.FilesystemSpace;

/**
 * A snapshot of a file system's {@code statvfs} values.
 *
 * @param id distinguishes it from file systems on other devices; 0 for in-memory file systems
 */
record FilesystemStats(
    long id, Instant at, long capacityBytes, long availableBytes, long inodes, long inodesFree) {
  /** Returns the stats of the file system that contains the path. */
  static FilesystemStats of(Path path, Instant now) {
    try {
      FilesystemSpace space = FilesystemSpace.of(path);
      return new FilesystemStats(
          space.id(),
          now,
          space.capacityBytes(),
          space.availableBytes(),
          space.inodes(),
          space.inodesFree());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the first of the container runtime's file systems that exists here, or else this one.
   */
  FilesystemStats orFirstOf(List<FilesystemUsage> reported) {
    return reported.stream()
        .map(usage -> Path.of(usage.getFsId().getMountpoint()))
        .filter(Files::exists)
        .findFirst()
        .map(path -> of(path, at))
        .orElse(this);
  }

  /** Btrfs subvolumes and ZFS datasets have their own IDs, but report the same free space. */
  boolean sharesSpaceWith(FilesystemStats other) {
    return isSameAs(other)
        || Math.abs(availableBytes - other.availableBytes) <= availableBytes / 100;
  }

  boolean isSameAs(FilesystemStats other) {
    return id == other.id && capacityBytes == other.capacityBytes;
  }

  /** Returns the usage of the whole file system, in the format of the Summary API. */
  Map<String, Object> totalUsage() {
    return usageOf(new DiskUsage(capacityBytes - availableBytes, inodes - inodesFree));
  }

  /** Returns the usage with this file system's capacity and free space, in Summary API format. */
  Map<String, Object> usageOf(DiskUsage usage) {
    Map<String, Object> stats = new LinkedHashMap<>();
    stats.put("time", at.toString());
    stats.put("availableBytes", availableBytes);
    stats.put("capacityBytes", capacityBytes);
    stats.put("usedBytes", usage.bytes());
    stats.put("inodesFree", inodesFree);
    stats.put("inodes", inodes);
    stats.put("inodesUsed", usage.inodes());
    return stats;
  }
}
