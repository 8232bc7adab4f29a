package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.kubelet.files.MountTable;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.orchestrator.objects.volume.Claims;

/**
 * Decides which mounts the container runtime relabels with the container's SELinux label. As in
 * Kubernetes, these are the files that the kubelet creates for the pod, and writable local and CSI
 * volumes. hostPath, NFS and image volumes are shared, and never relabeled.
 *
 * @param root the root of the host's file system
 */
public record SeLinuxRelabelPolicy(Path root, KubeletApiObjectLookup objects) {
  /** Returns whether SELinux is enabled, enforcing or permissive, on the host with this root. */
  public static boolean isEnabled(Path root) {
    return Files.exists(root.resolve("sys/fs/selinux/enforce"));
  }

  /** Returns whether to relabel the pod's /etc/hosts and termination message files. */
  boolean shouldRelabelPodFiles() {
    return isEnabled(root);
  }

  /** Returns whether to relabel the named volume, which is at this path on the node. */
  boolean shouldRelabelVolume(Pod pod, String name, Path path) {
    return isEnabled(root)
        && pod.getSpec().getVolumes().stream()
            .anyMatch(volume -> volume.getName().equals(name) && relabels(pod, volume, path));
  }

  private boolean relabels(Pod pod, Volume volume, Path path) {
    Optional<String> claim = Claims.name(pod, volume);
    if (claim.isPresent()) {
      return !PodSpecDefaults.isReadOnlyPvc(volume)
          && objects
              .volumeOf(pod.getMetadata().getNamespace(), claim.get())
              .map(PersistentVolume::getSpec)
              .filter(spec -> relabels(spec, path))
              .isPresent();
    }
    if (volume.getCsi() != null) {
      return supportsLabels(path);
    }
    return volume.getEmptyDir() != null || PodPaths.objectVolumePlugin(volume).isPresent();
  }

  private boolean relabels(PersistentVolumeSpec spec, Path path) {
    return spec.getLocal() != null || spec.getCsi() != null && supportsLabels(path);
  }

  /** Returns whether the file system a driver mounted there is writable and supports labels. */
  private boolean supportsLabels(Path mountPoint) {
    try {
      RawFileNameBytes point = RawFileNameBytes.of(mountPoint.toRealPath());
      return MountTable.containing(MountTable.read(root.resolve("proc/self/mountinfo")), point)
          .filter(
              mount -> mount.point().equals(point) && !mount.readOnly() && mount.seLinuxLabels())
          .isPresent();
    } catch (IOException unreadable) {
      throw new ContainerConfigException(
          "cannot determine whether " + mountPoint + " supports SELinux labels: " + unreadable);
    }
  }
}
