package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.PersistentVolume;

/** The next action for one PVC. */
sealed interface ClaimStep {
  /** Bind the PVC to this PV, or confirm the existing binding. */
  record Bind(PersistentVolume volume) implements ClaimStep {}

  /** Ask an external provisioner to create a PV. */
  record Provision(String provisioner) implements ClaimStep {}

  /** Assign the default StorageClass to a PVC that has none. */
  record UseClass(String name) implements ClaimStep {}

  /**
   * Keep the PVC in, or move it to, a phase.
   *
   * @param phase Pending or Lost
   * @param reason the event reason
   */
  record Stay(String phase, boolean isWarning, String reason, String message)
      implements ClaimStep {}

  static Stay pending(String reason, String message) {
    return new Stay("Pending", false, reason, message);
  }

  static Stay refused(String reason, String message) {
    return new Stay("Pending", true, reason, message);
  }

  static Stay lost(String reason, String message) {
    return new Stay("Lost", true, reason, message);
  }
}
