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
import kontiki.node.kubelet.runtime.PodPaths;

/**
 * Mounts images as read-only volumes (KEP-4639). Called by each pod's own thread, with images that
 * are already on the node.
 */
public final class ImageVolumes {
  private static final String PLUGIN = "kubernetes.io/image";

  private final PodPaths paths;
  private final Mounts mounts;
  private final CriRuntime runtime;

  public ImageVolumes(PodPaths paths, Mounts mounts, CriRuntime runtime) {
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
  public Path show(Pod pod, String volume, Image image) {
    String uid = pod.getMetadata().getUid();
    Path place = paths.volume(uid, PLUGIN, volume);
    try {
      if (!mounts.isMounted(place)) {
        ImageSpec spec = ImageSpec.newBuilder().setImage(image.getId()).build();
        Files.createDirectories(place);
        for (ImageMount mount : runtime.holdFiles(key(uid, volume), spec)) {
          mounts.readOnly(mount, place);
        }
      }
      return place;
    } catch (CriException refused) {
      if (refused.reason() != CriException.Reason.UNIMPLEMENTED) {
        throw refused;
      }
      throw new VolumeException(
          volume,
          "this node cannot mount images as volumes: its container runtime "
              + runtime.version().getRuntimeName()
              + " does not support image mounts");
    } catch (IOException unusable) {
      throw new VolumeException(volume, unusable.toString());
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
