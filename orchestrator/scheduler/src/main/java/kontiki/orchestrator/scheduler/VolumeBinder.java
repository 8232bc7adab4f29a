package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import kontiki.orchestrator.scheduler.plugin.SchedulerPodVolumeClaims;

/**
 * Reserves existing PVs for a pod's PVCs on the selected node, and triggers provisioning for the
 * rest. The PV controller completes the binding while the pod waits. Updates are conditional on the
 * resourceVersion, so two pods never get the same PV.
 */
final class VolumeBinder {
  private final Resource<PersistentVolume> volumes;
  private final Resource<PersistentVolumeClaim> claims;

  VolumeBinder(ApiClient client) {
    this.volumes = client.resource(PersistentVolume.class);
    this.claims = client.resource(PersistentVolumeClaim.class);
  }

  void reserve(SchedulerPodVolumeClaims pod, Node node) {
    for (SchedulerPodVolumeClaims.ClaimBinding choice : pod.planFor(node).bindings()) {
      choice
          .volume()
          .ifPresentOrElse(
              volume -> reserve(volume, choice.claim()),
              () -> requestProvisioning(choice.claim(), node.getMetadata().getName()));
    }
  }

  private void reserve(PersistentVolume volume, PersistentVolumeClaim claim) {
    if (volume.getSpec().getClaimRef() == null) {
      volumes.update(
          new PersistentVolumeBuilder(volume)
              .editMetadata()
              .addToAnnotations(Claims.CHOSEN, "yes")
              .endMetadata()
              .editSpec()
              .withClaimRef(VolumeMatch.reference(claim))
              .endSpec()
              .build());
    }
  }

  private void requestProvisioning(PersistentVolumeClaim claim, String node) {
    if (!Claims.annotation(claim.getMetadata(), Claims.SELECTED_NODE).equals(node)) {
      claims.update(
          new PersistentVolumeClaimBuilder(claim)
              .editMetadata()
              .addToAnnotations(Claims.SELECTED_NODE, node)
              .endMetadata()
              .build());
    }
  }
}
