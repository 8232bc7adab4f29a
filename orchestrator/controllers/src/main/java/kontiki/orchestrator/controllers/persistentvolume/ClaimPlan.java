package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.VolumeMatch;

/**
 * Decides how to bind a PVC, with Kubernetes' order and messages: the PV that it names, a PV
 * reserved for it, an available PV, then dynamic provisioning. Pure.
 *
 * @param volumes all PVs in the cluster
 */
record ClaimPlan(Collection<PersistentVolume> volumes, Collection<StorageClass> classes) {
  private static final String DEFAULT = "storageclass.kubernetes.io/is-default-class";
  private static final String OLD_DEFAULT = "storageclass.beta.kubernetes.io/is-default-class";

  /** The provisioner of StorageClasses whose PVs are created manually. */
  private static final String NOBODY = "kubernetes.io/no-provisioner";

  ClaimStep decide(PersistentVolumeClaim claim) {
    ClaimStep step = choose(claim);
    return step instanceof ClaimStep.Bind(PersistentVolume volume)
            && !DiskStep.source(volume).isEmpty()
        ? ClaimStep.pending(
            "Provisioning", "waiting for the node to copy the volume " + DiskStep.source(volume))
        : step;
  }

  private ClaimStep choose(PersistentVolumeClaim claim) {
    boolean wasBound = !Claims.annotation(claim.getMetadata(), Claims.COMPLETED).isEmpty();
    String name = Claims.volumeName(claim);
    if (name.isEmpty()) {
      return wasBound
          ? ClaimStep.lost(
              "ClaimLost",
              "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!")
          : open(claim);
    }
    Optional<PersistentVolume> volume =
        volumes.stream().filter(each -> each.getMetadata().getName().equals(name)).findFirst();
    return wasBound ? bound(claim, volume) : named(claim, name, volume);
  }

  private static ClaimStep bound(PersistentVolumeClaim claim, Optional<PersistentVolume> volume) {
    if (volume.isEmpty()) {
      return ClaimStep.lost(
          "ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
    }
    boolean isIts =
        volume.get().getSpec().getClaimRef() == null || VolumeMatch.isFor(volume.get(), claim);
    return isIts
        ? new ClaimStep.Bind(volume.get())
        : ClaimStep.lost(
            "ClaimMisbound",
            "Two claims are bound to the same volume, this one is bound incorrectly");
  }

  /** Handles a PVC whose {@code volumeName} was set by the user. */
  private static ClaimStep named(
      PersistentVolumeClaim claim, String name, Optional<PersistentVolume> volume) {
    if (volume.isEmpty()) {
      return ClaimStep.pending("", "");
    }
    if (VolumeMatch.isFor(volume.get(), claim)) {
      return new ClaimStep.Bind(volume.get());
    }
    if (volume.get().getSpec().getClaimRef() != null) {
      return ClaimStep.refused(
          "FailedBinding", "volume \"" + name + "\" already bound to a different claim.");
    }
    return VolumeMatch.problem(volume.get(), claim)
        .<ClaimStep>map(problem ->
            ClaimStep.refused(
                "VolumeMismatch", "Cannot bind to requested volume \"" + name + "\": " + problem))
        .orElseGet(() -> new ClaimStep.Bind(volume.get()));
  }

  private ClaimStep open(PersistentVolumeClaim claim) {
    String wanted = Claims.storageClass(claim);
    Optional<StorageClass> found =
        classes.stream().filter(each -> each.getMetadata().getName().equals(wanted)).findFirst();
    boolean waits =
        found
            .filter(each -> "WaitForFirstConsumer".equals(each.getVolumeBindingMode()))
            .isPresent();
    Optional<PersistentVolume> volume = VolumeMatch.reserved(claim, volumes);
    // With delayed binding, only the scheduler knows which available PV the pod can reach.
    if (volume.isEmpty() && !waits) {
      volume = VolumeMatch.free(claim, volumes, null);
    }
    if (volume.isPresent()) {
      return new ClaimStep.Bind(volume.get());
    }
    if (waits && Claims.annotation(claim.getMetadata(), Claims.SELECTED_NODE).isEmpty()) {
      return ClaimStep.pending(
          "WaitForFirstConsumer", "waiting for first consumer to be created before binding");
    }
    if (wanted.isEmpty()) {
      return withoutClass(claim);
    }
    if (found.isEmpty()) {
      return ClaimStep.refused(
          "ProvisioningFailed", "storageclass.storage.k8s.io \"" + wanted + "\" not found");
    }
    String provisioner = Objects.requireNonNullElse(found.get().getProvisioner(), NOBODY);
    return provisioner.equals(NOBODY)
        ? ClaimStep.refused(
            "ProvisioningFailed",
            "no volume plugin matched name: "
                + NOBODY
                + "; create a PersistentVolume of this class")
        : new ClaimStep.Provision(provisioner);
  }

  /** An empty class name means no class. An unset one gets the newest default StorageClass. */
  private ClaimStep withoutClass(PersistentVolumeClaim claim) {
    Optional<StorageClass> byDefault =
        claim.getSpec().getStorageClassName() != null
            ? Optional.empty()
            : classes.stream()
                .filter(ClaimPlan::isDefault)
                .max(
                    Comparator.comparing(
                        (StorageClass each) -> each.getMetadata().getCreationTimestamp()));
    return byDefault
        .<ClaimStep>map(each -> new ClaimStep.UseClass(each.getMetadata().getName()))
        .orElseGet(() ->
            ClaimStep.pending(
                "FailedBinding",
                "no persistent volumes available for this claim and no storage class is set"));
  }

  private static boolean isDefault(StorageClass found) {
    return "true".equals(Claims.annotation(found.getMetadata(), DEFAULT))
        || "true".equals(Claims.annotation(found.getMetadata(), OLD_DEFAULT));
  }
}
