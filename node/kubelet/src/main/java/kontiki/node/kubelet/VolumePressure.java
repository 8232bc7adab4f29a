package kontiki.node.kubelet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import kontiki.node.kubelet.eviction.OvergrownVolumes;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.usage.VolumeUsageTracker;
import kontiki.node.kubelet.usage.VolumeUsageTracker.Overgrown;
import org.slf4j.LoggerFactory;

/** Finds the overgrown volumes for the eviction manager. */
record VolumePressure(VolumeUsageTracker usage, Path rootDir, Supplier<List<Path>> imageFilesystems)
    implements OvergrownVolumes {
  @Override
  public List<Overgrown> on(EvictionSignal signal) {
    List<Path> filesystems =
        switch (signal) {
          case NODE_DISK -> List.of(rootDir);
          case IMAGE_DISK -> imageFilesystems.get();
          case NODE_INODES, IMAGE_INODES, MEMORY, ALLOCATABLE_MEMORY, PROCESSES -> List.of();
        };
    try {
      return filesystems.isEmpty() ? List.of() : usage.overgrownOn(filesystems.getFirst());
    } catch (IOException failure) {
      return none(failure);
    }
  }

  @Override
  public boolean isCounting() {
    return usage.isRefreshing();
  }

  @Override
  public List<Overgrown> fillingTheirOwnDisk() {
    try {
      return usage.endangeringOthers();
    } catch (IOException failure) {
      return none(failure);
    }
  }

  /** A broken disk of volumes must not keep the node from reclaiming its other resources. */
  private static List<Overgrown> none(IOException failure) {
    LoggerFactory.getLogger(VolumePressure.class)
        .warn("event=volumes-not-measured error={}", failure.toString());
    return List.of();
  }
}
