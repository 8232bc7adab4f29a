package kontiki.orchestrator.controllers.storageprotection;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Objects;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.volume.Claims;

/** Checks whether a pod uses a PVC. */
final class PvcUsage {
  private PvcUsage() {}

  /**
   * Returns whether this pod blocks deletion of the PVC. An unscheduled pod does not, because no
   * kubelet starts a pod with a terminating PVC. Nor does the ephemeral volume of a pod that has
   * been shut down, since that pod may itself be waiting for the PVC's deletion.
   */
  static boolean uses(Pod pod, PersistentVolumeClaim claim) {
    if (Pods.nodeName(pod).isEmpty()) {
      return false;
    }
    String name = claim.getMetadata().getName();
    return Claims.volumes(pod)
        .filter(volume -> Claims.name(pod, volume).filter(name::equals).isPresent())
        .anyMatch(volume ->
            volume.getEphemeral() == null
                || (!isShutDown(pod) && Owners.isControlledBy(claim, pod)));
  }

  private static boolean isShutDown(Pod pod) {
    return Pods.isTerminating(pod)
        && Objects.equals(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L);
  }
}
