package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeMatch;

/**
 * Decides how to bind a PVC, with Kubernetes' order and messages: the PV that it names, a PV
 * reserved for it, an available PV, then dynamic provisioning. Pure.
 *
 * @param volumes all PVs in the cluster, or only the one that the PVC names
 */
record ClaimBindingPlanner(Collection<PersistentVolume> volumes, Collection<StorageClass> classes) {
  private static final String DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";
  private static final String BETA_DEFAULT_CLASS =
      "storageclass.beta.kubernetes.io/is-default-class";

  /** The provisioner of StorageClasses whose PVs are created manually. */
  private static final String NO_PROVISIONER = "kubernetes.io/no-provisioner";

  ClaimBindingStep decide(PersistentVolumeClaim claim) {
    ClaimBindingStep step = choose(claim);
    if (step instanceof ClaimBindingStep.Bind(PersistentVolume volume)
        && !NodeDiskStep.restoreSource(volume).isEmpty()) {
      return ClaimBindingStep.pending(
          "Provisioning",
          "waiting for the node to restore the volume " + NodeDiskStep.restoreSource(volume));
    }
    return step instanceof ClaimBindingStep.Bind(PersistentVolume volume)
            && !NodeDiskStep.source(volume).isEmpty()
        ? ClaimBindingStep.pending(
            "Provisioning",
            "waiting for the node to copy the volume " + NodeDiskStep.source(volume))
        : step;
  }

  private ClaimBindingStep choose(PersistentVolumeClaim claim) {
    boolean wasBound = !Claims.annotation(claim.getMetadata(), Claims.COMPLETED).isEmpty();
    String name = Claims.volumeName(claim);
    if (name.isEmpty()) {
      return wasBound
          ? ClaimBindingStep.lost(
              "ClaimLost",
              "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!")
          : planUnbound(claim);
    }
    Optional<PersistentVolume> volume =
        volumes.stream().filter(each -> each.getMetadata().getName().equals(name)).findFirst();
    return wasBound ? planBound(claim, volume) : planPreBound(claim, name, volume);
  }

  private static ClaimBindingStep planBound(
      PersistentVolumeClaim claim, Optional<PersistentVolume> volume) {
    if (volume.isEmpty()) {
      return ClaimBindingStep.lost(
          "ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
    }
    boolean isBoundToClaim =
        volume.get().getSpec().getClaimRef() == null || VolumeMatch.isFor(volume.get(), claim);
    return isBoundToClaim
        ? new ClaimBindingStep.Bind(volume.get())
        : ClaimBindingStep.lost(
            "ClaimMisbound",
            "Two claims are bound to the same volume, this one is bound incorrectly");
  }

  /** Handles a PVC whose {@code volumeName} was set by the user. */
  private static ClaimBindingStep planPreBound(
      PersistentVolumeClaim claim, String name, Optional<PersistentVolume> volume) {
    if (volume.isEmpty()) {
      return ClaimBindingStep.pending("", "");
    }
    if (VolumeMatch.isFor(volume.get(), claim)) {
      return new ClaimBindingStep.Bind(volume.get());
    }
    if (volume.get().getSpec().getClaimRef() != null) {
      return ClaimBindingStep.failed(
          "FailedBinding", "volume \"" + name + "\" already bound to a different claim.");
    }
    return VolumeMatch.problem(volume.get(), claim)
        .<ClaimBindingStep>map(problem ->
            ClaimBindingStep.failed(
                "VolumeMismatch", "Cannot bind to requested volume \"" + name + "\": " + problem))
        .orElseGet(() -> new ClaimBindingStep.Bind(volume.get()));
  }

  private ClaimBindingStep planUnbound(PersistentVolumeClaim claim) {
    String className = Claims.storageClass(claim);
    Optional<StorageClass> found =
        classes.stream().filter(each -> each.getMetadata().getName().equals(className)).findFirst();
    boolean delayBinding =
        found
            .filter(each -> "WaitForFirstConsumer".equals(each.getVolumeBindingMode()))
            .isPresent();
    Optional<PersistentVolume> volume = VolumeMatch.reserved(claim, volumes);
    // With delayed binding, only the scheduler knows which available PV the pod can reach.
    if (volume.isEmpty() && !delayBinding) {
      volume = VolumeMatch.free(claim, volumes, null);
    }
    if (volume.isPresent()) {
      return new ClaimBindingStep.Bind(volume.get());
    }
    if (delayBinding && Claims.annotation(claim.getMetadata(), Claims.SELECTED_NODE).isEmpty()) {
      return ClaimBindingStep.pending(
          "WaitForFirstConsumer", "waiting for first consumer to be created before binding");
    }
    if (className.isEmpty()) {
      return withoutClass(claim);
    }
    if (found.isEmpty()) {
      return ClaimBindingStep.failed(
          "ProvisioningFailed", "storageclass.storage.k8s.io \"" + className + "\" not found");
    }
    String provisioner = Objects.requireNonNullElse(found.get().getProvisioner(), NO_PROVISIONER);
    return provisioner.equals(NO_PROVISIONER)
        ? ClaimBindingStep.failed(
            "ProvisioningFailed",
            "no volume plugin matched name: "
                + NO_PROVISIONER
                + "; create a PersistentVolume of this class")
        : new ClaimBindingStep.Provision(provisioner);
  }

  /** An empty class name means no class. An unset one gets the newest default StorageClass. */
  private ClaimBindingStep withoutClass(PersistentVolumeClaim claim) {
    Optional<StorageClass> defaultClass =
        claim.getSpec().getStorageClassName() != null
            ? Optional.empty()
            : classes.stream()
                .filter(ClaimBindingPlanner::isDefault)
                .max(
                    Comparator.comparing(
                        (StorageClass each) -> each.getMetadata().getCreationTimestamp()));
    return defaultClass
        .<ClaimBindingStep>map(
            each -> new ClaimBindingStep.AssignDefaultClass(each.getMetadata().getName()))
        .orElseGet(() ->
            ClaimBindingStep.pending(
                "FailedBinding",
                "no persistent volumes available for this claim and no storage class is set"));
  }

  private static boolean isDefault(StorageClass found) {
    return "true".equals(Claims.annotation(found.getMetadata(), DEFAULT_CLASS))
        || "true".equals(Claims.annotation(found.getMetadata(), BETA_DEFAULT_CLASS));
  }
}
