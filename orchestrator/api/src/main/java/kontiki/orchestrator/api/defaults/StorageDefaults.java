package kontiki.orchestrator.api.defaults;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;

/** Sets the defaults of PVs, PVCs, StorageClasses and CSIDrivers. */
final class StorageDefaults {
  private StorageDefaults() {}

  static void persistentVolume(JsonObject volume) {
    JsonObject spec = volume.ensureObject("spec");
    Absent.text(volume.ensureObject("status"), "phase", "Pending");
    Absent.text(spec, "persistentVolumeReclaimPolicy", "Retain");
    Absent.put(spec, "volumeMode", "Filesystem");
    VolumeDefaults.remote(spec);
    JsonObject hostPath = spec.object("hostPath");
    if (hostPath != null) {
      Absent.put(hostPath, "type", "");
    }
    PodDefaults.roundUp(spec.object("capacity"));
  }

  static void claim(JsonObject claim) {
    Absent.text(claim.ensureObject("status"), "phase", "Pending");
    claimSpec(claim.ensureObject("spec"));
    PodDefaults.roundUp(claim.objectAt("status", "capacity"));
    PodDefaults.roundUp(claim.objectAt("status", "allocatedResources"));
  }

  static void claimSpec(JsonObject spec) {
    Absent.put(spec, "volumeMode", "Filesystem");
    PodDefaults.roundUp(spec.objectAt("resources", "requests"));
    PodDefaults.roundUp(spec.objectAt("resources", "limits"));
  }

  static void storageClass(JsonObject storageClass) {
    Absent.put(storageClass, "reclaimPolicy", "Delete");
    Absent.put(storageClass, "volumeBindingMode", "Immediate");
  }

  static void csiDriver(JsonObject driver) {
    JsonObject spec = driver.ensureObject("spec");
    Absent.put(spec, "attachRequired", true);
    Absent.put(spec, "podInfoOnMount", false);
    Absent.put(spec, "storageCapacity", false);
    Absent.put(spec, "fsGroupPolicy", "ReadWriteOnceWithFSType");
    Absent.put(spec, "requiresRepublish", false);
    Absent.put(spec, "seLinuxMount", false);
    if (spec.strings("volumeLifecycleModes").isEmpty()) {
      spec.put("volumeLifecycleModes", List.of("Persistent"));
    }
  }
}
