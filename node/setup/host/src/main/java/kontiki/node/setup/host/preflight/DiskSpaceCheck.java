package kontiki.node.setup.host.preflight;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.ProgramName;

/** Warns that a disk of the cluster is nearly full, before kubelets start to evict pods. */
public final class DiskSpaceCheck {
  /** The eviction threshold for nodes that share a disk with the rest of the host. */
  static final long SHARED_DISK_MIN_BYTES = 1L << 30;

  /** The eviction threshold for a node's own disk, which is the Kubernetes default. */
  static final int DEDICATED_DISK_MIN_PERCENT = 10;

  private static final double GIBIBYTE = 1L << 30;

  private DiskSpaceCheck() {}

  /** Returns a warning for each disk that holds cluster data and is low on space. */
  public static List<String> warnings(ClusterSpec cluster) throws IOException {
    List<Path> directories = new ArrayList<>(List.of(cluster.layout().root()));
    for (LocalNode place : cluster.localNodes()) {
      directories.add(cluster.layout().node(place.name()));
    }
    List<String> warnings = new ArrayList<>();
    Set<FileStore> seen = new HashSet<>();
    for (Path directory : directories) {
      if (Files.isDirectory(directory) && seen.add(Files.getFileStore(directory))) {
        FileStore disk = Files.getFileStore(directory);
        long threshold =
            cluster.network().isHostNode()
                ? disk.getTotalSpace() / 100 * DEDICATED_DISK_MIN_PERCENT
                : SHARED_DISK_MIN_BYTES;
        warning(directory, disk.getUsableSpace(), threshold).ifPresent(warnings::add);
      }
    }
    return warnings;
  }

  /** Returns a warning if the free space is below 1.5 times the eviction threshold. */
  static Optional<String> warning(Path directory, long available, long threshold) {
    return available >= threshold + threshold / 2
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "the disk with %s has %.1f GiB left, and pods are evicted when it has less than"
                    + " %.1f: free some space, or list the PVCs with '%s ctl claims -A'",
                directory,
                available / GIBIBYTE,
                threshold / GIBIBYTE,
                ProgramName.NAME));
  }
}
