package kontiki.orchestrator.controllers.storageprotection;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.volume.Claims;

/** Checks whether a pod uses a PVC. */
final class PvcUsage {
  private static final String UNUSED = "Unused";

  private PvcUsage() {}

  /**
   * Returns whether this pod blocks deletion of the PVC. An unscheduled pod does not, because no
   * kubelet starts a pod with a terminating PVC. Nor does the ephemeral volume of a pod that has
   * been shut down, since that pod may itself be waiting for the PVC's deletion.
   */
  static boolean uses(Pod pod, PersistentVolumeClaim claim) {
    return !Pods.nodeName(pod).isEmpty()
        && volumes(pod, claim)
            .anyMatch(volume -> volume.getEphemeral() == null || !isShutDown(pod));
  }

  /**
   * Returns a copy of a bound PVC with its Unused condition updated, or empty if that is current.
   * Every pod that has not finished uses its PVCs, even if it is not scheduled.
   */
  static Optional<PersistentVolumeClaim> withUnusedCondition(
      PersistentVolumeClaim claim, List<Pod> pods, Instant now) {
    if (claim.getStatus() == null || !"Bound".equals(claim.getStatus().getPhase())) {
      return Optional.empty();
    }
    boolean used =
        pods.stream()
            .anyMatch(pod -> !Pods.isFinished(pod) && volumes(pod, claim).findAny().isPresent());
    String status = used ? "False" : "True";
    if (claim.getStatus().getConditions().stream()
        .anyMatch(one -> UNUSED.equals(one.getType()) && status.equals(one.getStatus()))) {
      return Optional.empty();
    }
    return Optional.of(
        new PersistentVolumeClaimBuilder(claim)
            .editStatus()
            .removeMatchingFromConditions(one -> UNUSED.equals(one.getType()))
            .addNewCondition()
            .withType(UNUSED)
            .withStatus(status)
            .withReason(used ? "PodUsingPVC" : "NoPodsUsingPVC")
            .withMessage((used ? "A pod is" : "No pods are") + " currently referencing this PVC")
            .withLastTransitionTime(Timestamps.format(now))
            .endCondition()
            .endStatus()
            .build());
  }

  private static Stream<Volume> volumes(Pod pod, PersistentVolumeClaim claim) {
    String name = claim.getMetadata().getName();
    return Claims.volumes(pod)
        .filter(volume -> Claims.name(pod, volume).filter(name::equals).isPresent())
        .filter(volume -> volume.getEphemeral() == null || Owners.isControlledBy(claim, pod));
  }

  private static boolean isShutDown(Pod pod) {
    return Pods.isTerminating(pod)
        && Objects.equals(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L);
  }
}
