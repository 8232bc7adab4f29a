package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.node.kubelet.runtime.Fields;
import kontiki.node.kubelet.runtime.MemoryBudget;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.volume.AtomicFiles.Content;
import org.jspecify.annotations.Nullable;

/**
 * Writes a pod's ConfigMap, Secret, downward API and projected volumes. Each instance serves one
 * sync.
 */
final class ObjectVolumes {
  /** The total per pod. These volumes use node memory that no container limit covers. */
  private static final long MAX_POD_BYTES = 64 << 20;

  private final PodPaths paths;
  private final Mounts mounts;
  private final ClusterObjects objects;
  private final Pod pod;
  private final Fields fields;
  private long podBytes;

  ObjectVolumes(PodPaths paths, Mounts mounts, ClusterObjects objects, Pod pod, Fields fields) {
    this.paths = paths;
    this.mounts = mounts;
    this.objects = objects;
    this.pod = pod;
    this.fields = fields;
  }

  /**
   * Updates the files of a volume.
   *
   * @return its directory; empty if the volume is of another type
   */
  Optional<Path> write(Volume volume, @Nullable Long group) throws IOException {
    Optional<Path> place = place(volume);
    if (place.isEmpty()) {
      return place;
    }
    if (podBytes > MAX_POD_BYTES) {
      throw podTooLarge(volume);
    }
    try {
      return Optional.of(
          MemoryBudget.run(
              pod.getMetadata().getNamespace(),
              "the volume",
              budget -> write(volume, place.get(), group, budget)));
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  private Path write(Volume volume, Path place, @Nullable Long group, MemoryBudget budget) {
    Map<String, Content> files = new VolumeContents(objects, pod, fields, budget).of(volume);
    podBytes += budget.used();
    if (podBytes > MAX_POD_BYTES) {
      throw podTooLarge(volume);
    }
    try {
      Files.createDirectories(place);
      if (volume.getSecret() != null || volume.getProjected() != null) {
        // Secrets must never be written to disk.
        mounts.memory(place, null);
      }
      AtomicFiles.write(place, files, group);
      return place;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static VolumeException podTooLarge(Volume volume) {
    return new VolumeException(
        volume.getName(),
        "the pod's ConfigMap, Secret, downward API and projected volumes exceed %d MiB in total: mount fewer"
            .formatted(MAX_POD_BYTES >> 20));
  }

  /** Returns the directory of a volume if it has been written before. */
  Optional<Path> lastContent(Volume volume) {
    return place(volume).filter(AtomicFiles::isWritten);
  }

  private Optional<Path> place(Volume volume) {
    return PodPaths.objectVolumePlugin(volume)
        .map(plugin -> paths.volume(pod.getMetadata().getUid(), plugin, volume.getName()));
  }
}
