package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.kubelet.csi.KubeletRootDir;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.VolumeLocation;
import kontiki.orchestrator.objects.volume.RecycleResult;

/** Empties released hostPath and NFS volumes whose reclaim policy is Recycle. Thread-safe. */
public final class NodeVolumeRecycler {
  private final Path rootDir;
  private final Mounter mounts;
  private final BackgroundVolumeTasks tasks = new BackgroundVolumeTasks();

  public NodeVolumeRecycler(Path rootDir, Mounter mounts) {
    this.rootDir = rootDir;
    this.mounts = mounts;
  }

  static boolean isRecyclable(PersistentVolumeSpec spec) {
    return "Recycle".equals(spec.getPersistentVolumeReclaimPolicy())
        && spec.getClaimRef() != null
        && (spec.getHostPath() != null || spec.getNfs() != null);
  }

  /**
   * Empties the volume in the background, unless it is a hostPath that was not used on this node.
   *
   * @return empty while that is in progress; the caller retries
   */
  public Optional<RecycleResult> recycle(PersistentVolume volume)
      throws IOException, InterruptedException {
    PersistentVolumeSpec spec = volume.getSpec();
    if (spec == null || !isRecyclable(spec)) {
      throw new IOException(
          "only a released hostPath or NFS volume with the reclaim policy Recycle can be recycled");
    }
    if (spec.getNfs() == null && !new HostPathUsage(rootDir).wasUsed(volume)) {
      boolean hasFiles = VolumeLocation.hasEntries(hostPath(spec));
      return Optional.of(hasFiles ? RecycleResult.FILES_LEFT : RecycleResult.UNUSED);
    }
    // The task name includes the PVC's UID, so that the result for one PVC is never reused for the
    // next.
    String name = PodPaths.element(volume.getMetadata().getName());
    boolean isEmpty =
        tasks.startOrPoll(
            name + "-" + spec.getClaimRef().getUid(),
            () -> spec.getNfs() == null ? emptyHostPath(spec) : emptyExport(name, spec));
    return isEmpty ? Optional.of(RecycleResult.EMPTIED) : Optional.empty();
  }

  private Path hostPath(PersistentVolumeSpec spec) {
    return new KubeletRootDir(rootDir).toHostPath(Path.of(spec.getHostPath().getPath()));
  }

  private Path emptyHostPath(PersistentVolumeSpec spec) throws IOException {
    Path directory = hostPath(spec);
    if (Files.notExists(directory)) {
      return directory;
    }
    if (!directory.isAbsolute() || rootDir.toRealPath().startsWith(directory.toRealPath())) {
      throw new IOException(
          directory
              + " is relative or contains the kubelet's own directory: change the reclaim policy");
    }
    Path volumes = new VolumeLocation(rootDir).current();
    if (Files.exists(volumes) && volumes.toRealPath().startsWith(directory.toRealPath())) {
      throw new IOException(
          directory + " contains the volumes of the default class: change the reclaim policy");
    }
    return empty(directory);
  }

  private Path emptyExport(String name, PersistentVolumeSpec spec) throws IOException {
    NfsExport export =
        NfsExport.of(
            spec.getNfs().getServer(), spec.getNfs().getPath(), spec.getMountOptions(), false);
    Path directory = Files.createDirectories(rootDir.resolve("recycle").resolve(name));
    mounts.unmountBelow(directory);
    try {
      mounts.mountNfs(export.source(), directory, export.options());
      return empty(directory);
    } finally {
      mounts.unmountBelow(directory);
      Files.delete(directory);
    }
  }

  private static Path empty(Path directory) throws IOException {
    try (PathHandle handle = PathHandle.of(directory)) {
      TreeDeleter.deleteContents(handle);
    }
    return directory;
  }
}
