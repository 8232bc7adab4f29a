package kontiki.node.kubelet.stats;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.runtime.PodPaths;

/** Provides the disk usage of a pod's node-local volumes. Thread-safe. */
final class VolumeStatsProvider {
  /**
   * Not charged to the pod: CSI drivers report their own usage, images are counted separately, and
   * an NFS server may never respond.
   */
  private static final Set<String> EXCLUDED_PLUGINS =
      Set.of(
          "kubernetes.io~csi",
          "kubernetes.io~image",
          "kubernetes.io~local-volume",
          "kubernetes.io~nfs");

  private final VolumeUsageCache counts = new VolumeUsageCache();

  /**
   * The volume stats of one pod.
   *
   * @param bytes the usage of each volume, by name
   * @param total the usage on the node's disk, excluding memory-backed volumes
   */
  record PodVolumeStats(List<Object> volumes, Map<String, Long> bytes, DiskUsage total) {}

  /**
   * Reads the volume stats of a pod.
   *
   * @param directory contains a directory per plugin, each with a directory per volume
   * @param node the file system that holds the pods' files
   */
  PodVolumeStats read(Path directory, FilesystemStats node) {
    List<Object> volumes = new ArrayList<>();
    Map<String, Long> bytes = new LinkedHashMap<>();
    // Containers can also write to their hosts file and their termination messages.
    DiskUsage total =
        DiskUsage.of(directory.resolveSibling(PodPaths.HOSTS))
            .plus(DiskUsage.of(directory.resolveSibling(PodPaths.TERMINATION_MESSAGES)));
    List<Path> paths =
        directories(directory.toFile()).stream()
            .filter(plugin -> !EXCLUDED_PLUGINS.contains(plugin.getName()))
            .flatMap(plugin -> directories(plugin).stream())
            .map(File::toPath)
            .toList();
    Map<Path, DiskUsage> usages = counts.of(paths, node.at());
    for (Path volume : paths) {
      String name = volume.getFileName().toString();
      FilesystemStats disk = FilesystemStats.of(volume, node.at());
      DiskUsage usage = usages.getOrDefault(volume, DiskUsage.NONE);
      Map<String, Object> stats = new LinkedHashMap<>(disk.usageOf(usage));
      stats.put("name", name);
      volumes.add(stats);
      bytes.put(name, usage.bytes());
      if (disk.isSameAs(node)) {
        total = total.plus(usage);
      }
    }
    return new PodVolumeStats(volumes, bytes, total);
  }

  private static List<File> directories(File parent) {
    File[] found = parent.listFiles(File::isDirectory);
    return found == null ? List.of() : Arrays.stream(found).sorted().toList();
  }

  /** Returns whether a large volume may hold more than {@link #read} reports. */
  boolean isCounting() {
    return counts.isCounting();
  }
}
