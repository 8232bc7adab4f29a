package kontiki.orchestrator.controllers.storageprotection;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import kontiki.orchestrator.controllers.ControllerSharedInformers;

/** Finds the VolumeAttributesClasses that PVCs and PVs refer to. */
final class VolumeAttributesClassReferences {
  private VolumeAttributesClassReferences() {}

  /** Returns whether a cached PV or PVC refers to the class. */
  static boolean exist(String name, ControllerSharedInformers cluster) {
    return cluster.volumes.store().list().stream().anyMatch(volume -> refersTo(volume, name))
        || cluster.volumeClaims.store().list().stream().anyMatch(claim -> refersTo(claim, name));
  }

  /** Checks the PVC's desired, current and in-progress target classes. */
  private static boolean refersTo(PersistentVolumeClaim claim, String name) {
    var status = claim.getStatus();
    var modification = status == null ? null : status.getModifyVolumeStatus();
    return (claim.getSpec() != null && name.equals(claim.getSpec().getVolumeAttributesClassName()))
        || (status != null && name.equals(status.getCurrentVolumeAttributesClassName()))
        || (modification != null && name.equals(modification.getTargetVolumeAttributesClassName()));
  }

  private static boolean refersTo(PersistentVolume volume, String name) {
    return volume.getSpec() != null && name.equals(volume.getSpec().getVolumeAttributesClassName());
  }
}
