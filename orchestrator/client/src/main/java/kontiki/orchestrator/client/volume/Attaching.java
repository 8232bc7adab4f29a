package kontiki.orchestrator.client.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import java.util.Optional;
import kontiki.orchestrator.api.value.Sha256;

/**
 * The former name of {@link VolumeAttachments}.
 *
 * @deprecated use {@link VolumeAttachments}
 */
@Deprecated
public final class Attaching {
  private Attaching() {}

  public static String volume(String driver, String handle) {
    return VolumeAttachments.uniqueVolumeName(driver, handle);
  }

  public static String name(String driver, String handle, String node) {
    return VolumeAttachments.name(driver, handle, node);
  }

  public static String sha256(String text) {
    return Sha256.hex(text);
  }

  public static boolean isNeeded(PersistentVolume volume, Optional<CSIDriver> driver) {
    return VolumeAttachments.isRequired(volume, driver);
  }
}
