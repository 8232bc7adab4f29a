package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.runtime.DownwardApiResolver;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.PodSetupHeapLimiter;
import kontiki.node.kubelet.volume.AtomicWriter.FileProjection;
import org.jspecify.annotations.Nullable;

/** Writes a pod's ConfigMap, Secret, downward API and projected volumes for a single sync. */
final class ObjectVolumeWriter {
  /** The total per pod. These volumes use node memory that no container limit covers. */
  private static final long MAX_POD_BYTES = 64 << 20;

  private final PodPaths paths;
  private final Mounter mounts;
  private final KubeletApiObjectLookup objects;
  private final Pod pod;
  private final DownwardApiResolver fields;
  private long podBytes;

  ObjectVolumeWriter(
      PodPaths paths,
      Mounter mounts,
      KubeletApiObjectLookup objects,
      Pod pod,
      DownwardApiResolver fields) {
    this.paths = paths;
    this.mounts = mounts;
    this.objects = objects;
    this.pod = pod;
    this.fields = fields;
  }

  /** Updates a volume's files and returns its directory, or empty if it is of another type. */
  Optional<Path> write(Volume volume, @Nullable Long group) throws IOException {
    Optional<Path> directory = directoryOf(volume);
    if (directory.isEmpty()) {
      return directory;
    }
    if (podBytes > MAX_POD_BYTES) {
      throw podTooLarge(volume);
    }
    try {
      return Optional.of(
          PodSetupHeapLimiter.run(
              pod.getMetadata().getNamespace(),
              "the volume",
              budget -> write(volume, directory.get(), group, budget)));
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  private Path write(
      Volume volume, Path directory, @Nullable Long group, PodSetupHeapLimiter budget) {
    Map<String, FileProjection> files =
        new VolumePayloadBuilder(objects, pod, fields, budget).build(volume);
    podBytes += budget.used();
    if (podBytes > MAX_POD_BYTES) {
      throw podTooLarge(volume);
    }
    try {
      Files.createDirectories(directory);
      if (volume.getSecret() != null || volume.getProjected() != null) {
        // Secrets must never be written to disk.
        mounts.mountForSecrets(directory);
      }
      AtomicWriter.write(directory, files, group);
      return directory;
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
    return directoryOf(volume).filter(AtomicWriter::isWritten);
  }

  private Optional<Path> directoryOf(Volume volume) {
    return PodPaths.objectVolumePlugin(volume)
        .map(plugin -> paths.volume(pod.getMetadata().getUid(), plugin, volume.getName()));
  }
}
