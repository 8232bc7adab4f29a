package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.ImageMount;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.runtime.PodPaths;

/**
 * Mounts images as read-only volumes (KEP-4639). Called by each pod's own thread, with images that
 * are already on the node.
 */
public final class ImageVolumes {
  private static final String PLUGIN = "kubernetes.io/image";

  private final PodPaths paths;
  private final Mounter mounts;
  private final CriRuntime runtime;

  public ImageVolumes(PodPaths paths, Mounter mounts, CriRuntime runtime) {
    this.paths = paths;
    this.mounts = mounts;
    this.runtime = runtime;
  }

  /**
   * Mounts an image, unless it is already mounted.
   *
   * @return the mount point
   * @throws VolumeException also if the container runtime does not support image mounts
   */
  public Path mount(Pod pod, String volume, Image image) {
    String uid = pod.getMetadata().getUid();
    Path target = paths.volume(uid, PLUGIN, volume);
    try {
      if (!mounts.isMounted(target)) {
        ImageSpec spec = ImageSpec.newBuilder().setImage(image.getId()).build();
        Files.createDirectories(target);
        for (ImageMount mount : runtime.holdFiles(key(uid, volume), spec)) {
          mounts.mountImage(mount, target);
        }
      }
      return target;
    } catch (CriException failure) {
      if (failure.reason() != CriException.Reason.UNIMPLEMENTED) {
        throw failure;
      }
      throw new VolumeException(
          volume,
          "this node cannot mount images as volumes: its container runtime "
              + runtime.version().getRuntimeName()
              + " does not support image mounts");
    } catch (IOException failure) {
      throw new VolumeException(volume, failure.toString());
    }
  }

  /** Unmounts a pod's image volumes. Idempotent. */
  void release(String uid) throws IOException {
    File[] volumes = paths.volume(uid, PLUGIN, "").toFile().listFiles(File::isDirectory);
    if (volumes != null) {
      for (File volume : volumes) {
        mounts.unmountBelow(volume.toPath());
        runtime.releaseFiles(key(uid, volume.getName()));
      }
    }
  }

  private static String key(String uid, String volume) {
    return "kontiki-volume-" + uid + "-" + volume;
  }
}
