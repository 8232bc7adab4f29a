package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.runtime.PodPaths;

/**
 * Records which hostPath PVs with the reclaim policy Recycle were used on this node. On any other
 * node, the same path can have unrelated files. Each record is named after the PV, and has the UID
 * of the PVC that it was last used for. Thread-safe.
 */
record HostPathUsage(Path rootDir) {
  /** Call this before a pod gets the volume. */
  void record(PersistentVolume volume) throws IOException {
    if (NodeVolumeRecycler.isRecyclable(volume.getSpec()) && !wasUsed(volume)) {
      Files.createDirectories(directory());
      DurableFiles.sync(rootDir);
      // Two pods that start together write the same content, so no temporary file is needed.
      DurableFiles.sync(Files.writeString(file(volume), claimUid(volume), StandardCharsets.UTF_8));
      DurableFiles.sync(directory());
    }
  }

  /** Returns whether a pod on this node used the volume for the PVC that it refers to. */
  boolean wasUsed(PersistentVolume volume) throws IOException {
    return Files.exists(file(volume)) && Files.readString(file(volume)).equals(claimUid(volume));
  }

  private Path directory() {
    return rootDir.resolve("used-host-paths");
  }

  private Path file(PersistentVolume volume) {
    return directory().resolve(PodPaths.element(volume.getMetadata().getName()));
  }

  private static String claimUid(PersistentVolume volume) {
    return String.valueOf(volume.getSpec().getClaimRef().getUid());
  }
}
