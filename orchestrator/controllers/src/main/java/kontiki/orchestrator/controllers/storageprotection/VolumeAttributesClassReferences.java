package kontiki.orchestrator.controllers.storageprotection;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the VolumeAttributesClasses that PVCs and PVs refer to. */
final class VolumeAttributesClassReferences {
  private VolumeAttributesClassReferences() {}

  /** Returns the PVC's desired, current and in-progress target class names. */
  static Set<String> names(PersistentVolumeClaim claim) {
    Set<String> names = new TreeSet<>();
    if (claim.getSpec() != null) {
      add(names, claim.getSpec().getVolumeAttributesClassName());
    }
    PersistentVolumeClaimStatus status = claim.getStatus();
    if (status != null) {
      add(names, status.getCurrentVolumeAttributesClassName());
      if (status.getModifyVolumeStatus() != null) {
        add(names, status.getModifyVolumeStatus().getTargetVolumeAttributesClassName());
      }
    }
    return names;
  }

  static Set<String> names(PersistentVolume volume) {
    Set<String> names = new TreeSet<>();
    if (volume.getSpec() != null) {
      add(names, volume.getSpec().getVolumeAttributesClassName());
    }
    return names;
  }

  private static void add(Set<String> names, @Nullable String name) {
    if (name != null && !name.isEmpty()) {
      names.add(name);
    }
  }
}
