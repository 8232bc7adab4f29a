package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The built-in driver for volumes that are directories on a node's local disk, provisioned for PVCs
 * and deleted after them. The provisioner and the kubelet identify such a volume by the driver name
 * and the volume handle.
 */
public final class NodeDisk {
  public static final String DRIVER = "node-disk.kontiki.io";

  /** The StorageClass parameter and volume attribute that sets the file mode of a new directory. */
  public static final String MODE = "mode";

  /** The annotation on a PV whose directory may contain data, and so must never be recreated. */
  public static final String HAS_DATA = DRIVER + "/has-data";

  /** The annotation on a PV that has its {@link VolumeOwner}. */
  public static final String OWNER = DRIVER + "/owner";

  /**
   * The kind, in the API group {@link #DRIVER}, of a data source that restores a deleted volume.
   */
  public static final String DELETED_VOLUME = "DeletedVolume";

  private static final Pattern OCTAL = Pattern.compile("0?[0-7]{3,4}");
  private static final Pattern HANDLE = Pattern.compile("pvc-[0-9a-f][0-9a-f-]{7,62}");

  private NodeDisk() {}

  /** Returns the name of a PVC's volume, which is also its directory name. */
  public static String handle(PersistentVolumeClaim claim) {
    return "pvc-" + claim.getMetadata().getUid();
  }

  /** Returns the handle of a PV, or empty if it belongs to another driver. */
  public static Optional<String> handle(PersistentVolume volume) {
    var csi = volume.getSpec().getCsi();
    return csi == null || !DRIVER.equals(csi.getDriver())
        ? Optional.empty()
        : Optional.of(csi.getVolumeHandle()).filter(NodeDisk::isHandle);
  }

  public static boolean hasData(PersistentVolume volume) {
    return !Claims.annotation(volume.getMetadata(), HAS_DATA).isEmpty();
  }

  /** Returns whether the string is a valid handle, and therefore a safe directory name. */
  public static boolean isHandle(String text) {
    return HANDLE.matcher(text).matches();
  }

  /** Returns whether the string is an octal file mode, such as {@code 0770}. */
  public static boolean isMode(String text) {
    return OCTAL.matcher(text).matches();
  }
}
