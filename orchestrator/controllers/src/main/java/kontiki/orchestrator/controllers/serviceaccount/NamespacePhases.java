package kontiki.orchestrator.controllers.serviceaccount;

import io.fabric8.kubernetes.api.model.Namespace;

/** Checks whether a namespace still accepts new objects. */
final class NamespacePhases {
  private NamespacePhases() {}

  static boolean isActive(Namespace namespace) {
    return !namespace.isMarkedForDeletion()
        && (namespace.getStatus() == null
            || !"Terminating".equals(namespace.getStatus().getPhase()));
  }
}
