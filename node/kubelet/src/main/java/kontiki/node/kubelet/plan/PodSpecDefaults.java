package kontiki.node.kubelet.plan;

import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Volume;

/**
 * Reads the optional parts of a pod spec, with an empty one in place of a missing one. Lists and
 * maps need no such default: the client never decodes them as null.
 */
public final class PodSpecDefaults {
  private PodSpecDefaults() {}

  public static ResourceRequirements resources(Container container) {
    return requireNonNullElseGet(container.getResources(), ResourceRequirements::new);
  }

  /** Returns the pod-level resources. */
  public static ResourceRequirements resources(PodSpec spec) {
    return requireNonNullElseGet(spec.getResources(), ResourceRequirements::new);
  }

  public static SecurityContext securityContext(Container container) {
    return requireNonNullElseGet(container.getSecurityContext(), SecurityContext::new);
  }

  public static PodSecurityContext securityContext(PodSpec spec) {
    return requireNonNullElseGet(spec.getSecurityContext(), PodSecurityContext::new);
  }

  /** Returns whether the volume is a PVC that the pod uses read-only. */
  public static boolean isReadOnlyPvc(Volume volume) {
    var claim = volume.getPersistentVolumeClaim();
    return claim != null && Boolean.TRUE.equals(claim.getReadOnly());
  }
}
