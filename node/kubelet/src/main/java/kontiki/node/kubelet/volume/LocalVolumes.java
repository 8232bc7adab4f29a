package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.runtime.PodPaths;
import org.jspecify.annotations.Nullable;

/**
 * Prepares {@code local} PVs, which are directories or devices that an administrator created. An
 * empty marker file in the pod's directory records that a volume is set up, so that its ownership
 * is changed only once per pod.
 */
record LocalVolumes(PodPaths paths, Mounter mounts) {
  private static final String PLUGIN = "kubernetes.io/local-volume";
  private static final String MARKER_DIRECTORY = "local-volumes";

  /** Returns the directory or device to mount into containers. The group is the fsGroup or null. */
  Path prepare(Pod pod, String name, PersistentVolume volume, @Nullable Long group)
      throws IOException {
    Path path = Path.of(volume.getSpec().getLocal().getPath());
    boolean block = "Block".equals(volume.getSpec().getVolumeMode());
    String error = validationError(path, block);
    if (!error.isEmpty()) {
      throw new VolumeException(name, "path \"" + path + "\" " + error);
    }
    if (block) {
      return path.toRealPath();
    }
    Path podDirectory = paths.pod(pod.getMetadata().getUid());
    Path marker = Path.of(MARKER_DIRECTORY, volume.getMetadata().getName());
    if (Files.notExists(podDirectory.resolve(marker))) {
      Files.createDirectories(podDirectory.resolve(MARKER_DIRECTORY));
      // The pod may have started under an older kubelet, which wrote no markers.
      boolean inUse = hasStarted(pod) || anyPodHasMarker(marker);
      FsGroupChangePolicy policy =
          inUse
              ? FsGroupChangePolicy.ON_ROOT_MISMATCH
              : FsGroupChangePolicy.of(pod, FsGroupChangePolicy.ALWAYS);
      policy.apply(path, group);
      Files.createFile(podDirectory.resolve(marker));
    }
    // Backup tools look for a pod's volumes in its directory.
    Path inPod = paths.volume(pod.getMetadata().getUid(), PLUGIN, volume.getMetadata().getName());
    if (!mounts.isMounted(inPod)) {
      mounts.bindPrivate(path, Files.createDirectories(inPod));
    }
    return path;
  }

  private static String validationError(Path path, boolean block) throws IOException {
    if (!Files.exists(path)) {
      return "does not exist on this node";
    }
    if (HostPathVolumes.hasType(path, "BlockDevice")) {
      return block
          ? ""
          : "is a block device, which this node neither formats nor mounts: mount it and specify"
              + " the directory, or set volumeMode to Block";
    }
    if (block) {
      return "is not a block device: specify one, or set volumeMode to Filesystem";
    }
    return Files.isDirectory(path) ? "" : "is not a directory";
  }

  static boolean hasStarted(Pod pod) {
    return pod.getStatus() != null && "Running".equals(pod.getStatus().getPhase());
  }

  private boolean anyPodHasMarker(Path marker) throws IOException {
    return DirectoryListing.of(paths.pods()).stream()
        .anyMatch(pod -> Files.exists(pod.resolve(marker)));
  }

  /** Unmounts the volumes of a pod whose containers have stopped. Idempotent. */
  void release(String uid) throws IOException {
    Path volumes = paths.volume(uid, PLUGIN, "");
    if (Files.exists(volumes)) {
      mounts.unmountBelow(volumes);
    }
    TreeDeleter.delete(paths.pod(uid).resolve(MARKER_DIRECTORY));
  }
}
