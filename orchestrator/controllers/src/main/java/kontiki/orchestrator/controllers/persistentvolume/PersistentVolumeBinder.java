package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.controllers.WrittenVersionTracker;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeMatch;

/**
 * Binds a PVC and a PV: first sets the PV's {@code claimRef}, then the PVC's {@code volumeName}.
 * Each write is conditional on the cached resource version, so a PV is never bound to two PVCs. An
 * interrupted binding resumes where it stopped.
 */
final class PersistentVolumeBinder {
  private final Resource<PersistentVolume> volumes;
  private final Resource<PersistentVolumeClaim> claims;
  private final WrittenVersionTracker writtenVersions;

  PersistentVolumeBinder(ApiClient client, WrittenVersionTracker writtenVersions) {
    this.volumes = client.resource(PersistentVolume.class);
    this.claims = client.resource(PersistentVolumeClaim.class);
    this.writtenVersions = writtenVersions;
  }

  void bind(PersistentVolumeClaim claim, PersistentVolume volume) {
    PersistentVolume bound = updatePhase(bindVolumeToClaim(volume, claim), "Bound", "");
    updateClaimStatus(bindClaimToVolume(claim, bound), bound);
  }

  private PersistentVolume bindVolumeToClaim(PersistentVolume volume, PersistentVolumeClaim claim) {
    var reference = volume.getSpec().getClaimRef();
    if (reference != null && claim.getMetadata().getUid().equals(reference.getUid())) {
      return volume;
    }
    PersistentVolumeBuilder changed =
        new PersistentVolumeBuilder(volume)
            .editSpec()
            .withClaimRef(VolumeMatch.reference(claim))
            .endSpec();
    if (reference == null) {
      changed.editMetadata().addToAnnotations(Claims.CHOSEN, "yes").endMetadata();
    }
    return recordWrite(volumes.update(changed.build()));
  }

  private PersistentVolumeClaim bindClaimToVolume(
      PersistentVolumeClaim claim, PersistentVolume volume) {
    if (Claims.isBound(claim)) {
      return claim;
    }
    PersistentVolumeClaimBuilder changed =
        new PersistentVolumeClaimBuilder(claim)
            .editMetadata()
            .addToAnnotations(Claims.COMPLETED, "yes")
            .endMetadata();
    if (Claims.volumeName(claim).isEmpty()) {
      changed.editMetadata().addToAnnotations(Claims.CHOSEN, "yes").endMetadata();
      changed.editSpec().withVolumeName(volume.getMetadata().getName()).endSpec();
    }
    return recordWrite(claims.update(changed.build()));
  }

  private void updateClaimStatus(PersistentVolumeClaim claim, PersistentVolume volume) {
    List<String> modes = volume.getSpec().getAccessModes();

    var status = claim.getStatus();
    boolean same =
        status != null
            && "Bound".equals(status.getPhase())
            && modes.equals(status.getAccessModes())
            && !Objects.requireNonNullElse(status.getCapacity(), Map.of()).isEmpty();
    if (!same) {
      var changed =
          new PersistentVolumeClaimBuilder(claim)
              .editOrNewStatus()
              .withPhase("Bound")
              .withAccessModes(modes);
      if (status == null
          || !"Bound".equals(status.getPhase())
          || Objects.requireNonNullElse(status.getCapacity(), Map.of()).isEmpty()) {
        changed
            .withCapacity(volume.getSpec().getCapacity())
            .withCurrentVolumeAttributesClassName(volume.getSpec().getVolumeAttributesClassName());
      }
      recordWrite(claims.updateStatus(changed.endStatus().build()));
    }
  }

  /** Sets the phase of an unbound PVC. */
  void updatePhase(PersistentVolumeClaim claim, String phase) {
    if (claim.getStatus() == null || !phase.equals(claim.getStatus().getPhase())) {
      recordWrite(
          claims.updateStatus(
              new PersistentVolumeClaimBuilder(claim)
                  .withNewStatus()
                  .withPhase(phase)
                  .endStatus()
                  .build()));
    }
  }

  PersistentVolume updatePhase(PersistentVolume volume, String phase, String message) {
    if (VolumeMatch.phase(volume).equals(phase)) {
      return volume;
    }
    return recordWrite(
        volumes.updateStatus(
            new PersistentVolumeBuilder(volume)
                .editOrNewStatus()
                .withPhase(phase)
                .withMessage(message.isEmpty() ? null : message)
                .endStatus()
                .build()));
  }

  <T extends HasMetadata> T recordWrite(T response) {
    writtenVersions.recordWrite(response);
    return response;
  }
}
