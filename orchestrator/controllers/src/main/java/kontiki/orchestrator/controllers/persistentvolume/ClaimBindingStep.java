package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.PersistentVolume;

/** The next action for one PVC. */
sealed interface ClaimBindingStep {
  /** Bind the PVC to this PV, or confirm the existing binding. */
  record Bind(PersistentVolume volume) implements ClaimBindingStep {}

  /** Ask an external provisioner to create a PV. */
  record Provision(String provisioner) implements ClaimBindingStep {}

  /** Assign the default StorageClass to a PVC that has none. */
  record AssignDefaultClass(String name) implements ClaimBindingStep {}

  /** Keep the PVC in, or move it to, Pending or Lost. The reason is that of the event. */
  record SetPhase(String phase, boolean isWarning, String reason, String message)
      implements ClaimBindingStep {}

  static SetPhase pending(String reason, String message) {
    return new SetPhase("Pending", false, reason, message);
  }

  static SetPhase failed(String reason, String message) {
    return new SetPhase("Pending", true, reason, message);
  }

  static SetPhase lost(String reason, String message) {
    return new SetPhase("Lost", true, reason, message);
  }
}
