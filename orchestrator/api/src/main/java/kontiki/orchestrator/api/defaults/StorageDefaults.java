package kontiki.orchestrator.api.defaults;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;

/** Sets the defaults of PVs, PVCs, StorageClasses and CSIDrivers. */
final class StorageDefaults {
  private StorageDefaults() {}

  static void persistentVolume(JsonObject volume) {
    JsonObject spec = volume.ensureObject("spec");
    FieldDefaulter.setIfEmpty(volume.ensureObject("status"), "phase", "Pending");
    FieldDefaulter.setIfEmpty(spec, "persistentVolumeReclaimPolicy", "Retain");
    FieldDefaulter.setIfNull(spec, "volumeMode", "Filesystem");
    VolumeDefaults.sharedSources(spec);
    PodDefaults.roundUp(spec.object("capacity"));
  }

  static void claim(JsonObject claim) {
    FieldDefaulter.setIfEmpty(claim.ensureObject("status"), "phase", "Pending");
    claimSpec(claim.ensureObject("spec"));
    PodDefaults.roundUp(claim.objectAt("status", "capacity"));
    PodDefaults.roundUp(claim.objectAt("status", "allocatedResources"));
  }

  static void claimSpec(JsonObject spec) {
    FieldDefaulter.setIfNull(spec, "volumeMode", "Filesystem");
    PodDefaults.roundUp(spec.objectAt("resources", "requests"));
    PodDefaults.roundUp(spec.objectAt("resources", "limits"));
  }

  static void storageClass(JsonObject storageClass) {
    FieldDefaulter.setIfNull(storageClass, "reclaimPolicy", "Delete");
    FieldDefaulter.setIfNull(storageClass, "volumeBindingMode", "Immediate");
  }

  static void csiDriver(JsonObject driver) {
    JsonObject spec = driver.ensureObject("spec");
    FieldDefaulter.setIfNull(spec, "attachRequired", true);
    FieldDefaulter.setIfNull(spec, "podInfoOnMount", false);
    FieldDefaulter.setIfNull(spec, "storageCapacity", false);
    FieldDefaulter.setIfNull(spec, "fsGroupPolicy", "ReadWriteOnceWithFSType");
    FieldDefaulter.setIfNull(spec, "requiresRepublish", false);
    FieldDefaulter.setIfNull(spec, "seLinuxMount", false);
    if (spec.strings("volumeLifecycleModes").isEmpty()) {
      spec.put("volumeLifecycleModes", List.of("Persistent"));
    }
  }
}
