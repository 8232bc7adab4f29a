package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import kontiki.node.kubelet.files.TreeDeletion;
import kontiki.node.kubelet.runtime.PodPaths;
import org.jspecify.annotations.Nullable;

/**
 * Prepares {@code local} PVs, which are directories or devices that an administrator created. An
 * empty marker file in the pod's directory records that a volume is set up, so that its ownership
 * is changed only once per pod.
 */
record LocalVolumes(PodPaths paths) {
  private static final String TAKEN = "local-volumes";

  /**
   * Returns the directory or device to mount into the pod's containers.
   *
   * @param group the fsGroup; null for none
   */
  Path prepare(Pod pod, String name, PersistentVolume volume, @Nullable Long group)
      throws IOException {
    Path place = Path.of(volume.getSpec().getLocal().getPath());
    boolean block = "Block".equals(volume.getSpec().getVolumeMode());
    String problem = problem(place, block);
    if (!problem.isEmpty()) {
      throw new VolumeException(name, "path \"" + place + "\" " + problem);
    }
    if (block) {
      return place.toRealPath();
    }
    Path own = paths.pod(pod.getMetadata().getUid());
    Path mark = Path.of(TAKEN, volume.getMetadata().getName());
    if (Files.notExists(own.resolve(mark))) {
      Files.createDirectories(own.resolve(TAKEN));
      // The pod may have started under an older kubelet, which wrote no markers.
      boolean inUse = hasStarted(pod) || anyPodHas(mark);
      GroupPolicy policy =
          inUse ? GroupPolicy.ON_ROOT_MISMATCH : GroupPolicy.of(pod, GroupPolicy.ALWAYS);
      policy.give(place, group);
      Files.createFile(own.resolve(mark));
    }
    return place;
  }

  private static String problem(Path place, boolean block) throws IOException {
    if (!Files.exists(place)) {
      return "does not exist on this node";
    }
    if (HostPaths.is(place, "BlockDevice")) {
      return block
          ? ""
          : "is a block device, which this node neither formats nor mounts: mount it and specify"
                + " the directory, or set volumeMode to Block";
    }
    if (block) {
      return "is not a block device: specify one, or set volumeMode to Filesystem";
    }
    return Files.isDirectory(place) ? "" : "is not a directory";
  }

  static boolean hasStarted(Pod pod) {
    return pod.getStatus() != null && "Running".equals(pod.getStatus().getPhase());
  }

  private boolean anyPodHas(Path mark) throws IOException {
    try (Stream<Path> pods = Files.list(paths.pods())) {
      return pods.anyMatch(pod -> Files.exists(pod.resolve(mark)));
    }
  }

  /** Deletes the markers of a pod whose containers have stopped. Idempotent. */
  void release(String uid) throws IOException {
    TreeDeletion.delete(paths.pod(uid).resolve(TAKEN));
  }
}
