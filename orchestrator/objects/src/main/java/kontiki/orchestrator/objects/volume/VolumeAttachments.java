package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import java.util.Optional;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Computes the names used to attach a volume to a node. The attach/detach controller and the
 * kubelet must agree on them, and they match Kubernetes'.
 */
public final class VolumeAttachments {
  private VolumeAttachments() {}

  /** Returns the unique volume name used in a node's status. */
  public static String uniqueVolumeName(String driver, String handle) {
    return "kubernetes.io/csi/" + driver + "^" + handle;
  }

  /** Returns the name of the VolumeAttachment for a volume and a node. */
  public static String name(String driver, String handle, String node) {
    return "csi-" + Sha256.hex(handle + driver + node);
  }

  /**
   * Returns whether a volume must be attached to a node before it is mounted.
   *
   * @param driver the volume's CSIDriver object; without one, attaching is required by default
   */
  public static boolean isRequired(PersistentVolume volume, Optional<CSIDriver> driver) {
    var csi = volume.getSpec().getCsi();
    return csi != null
        && !NodeDisk.DRIVER.equals(csi.getDriver())
        && driver
            .map(csiDriver -> !Boolean.FALSE.equals(csiDriver.getSpec().getAttachRequired()))
            .orElse(true);
  }
}
