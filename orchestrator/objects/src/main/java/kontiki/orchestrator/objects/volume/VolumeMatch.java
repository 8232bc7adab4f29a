package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.NodeSelectors;
import org.jspecify.annotations.Nullable;

/** Matches PVs to PVCs by Kubernetes' rules. */
public final class VolumeMatch {
  private VolumeMatch() {}

  /** Returns the PV pre-bound or bound to a PVC, ignoring its storage class. */
  public static Optional<PersistentVolume> reserved(
      PersistentVolumeClaim claim, Collection<PersistentVolume> volumes) {
    return volumes.stream()
        .filter(volume -> isFor(volume, claim) && !isBeingDeleted(volume))
        .filter(volume -> bytes(volume) >= Claims.bytes(claim) && sameMode(volume, claim))
        .filter(volume -> sameAttributesClass(volume, claim))
        .filter(volume ->
            volume.getSpec().getAccessModes().containsAll(claim.getSpec().getAccessModes()))
        .findFirst();
  }

  /**
   * Returns the smallest available PV that satisfies a PVC, among those with the fewest access
   * modes.
   *
   * @param node the node that must be able to access it, or null for any
   */
  public static Optional<PersistentVolume> free(
      PersistentVolumeClaim claim, Collection<PersistentVolume> volumes, @Nullable Node node) {
    return volumes.stream()
        .filter(volume -> volume.getSpec().getClaimRef() == null && isAvailable(volume))
        .filter(volume -> problem(volume, claim).isEmpty())
        .filter(volume ->
            claim.getSpec().getSelector() == null
                || LabelSelectors.matches(claim.getSpec().getSelector(), volume))
        .filter(volume -> node == null || matchesNodeAffinity(volume, node))
        .min(
            Comparator.comparingInt(
                    (PersistentVolume volume) -> volume.getSpec().getAccessModes().size())
                .thenComparingLong(VolumeMatch::bytes)
                .thenComparing(volume -> volume.getMetadata().getName()));
  }

  /** Returns Kubernetes' message for why a PV does not satisfy a PVC, or empty if it does. */
  public static Optional<String> problem(PersistentVolume volume, PersistentVolumeClaim claim) {
    if (isBeingDeleted(volume)) {
      return Optional.of(
          "the volume is marked for deletion \"" + volume.getMetadata().getName() + "\"");
    }
    if (bytes(volume) < Claims.bytes(claim)) {
      return Optional.of("requested PV is too small");
    }
    if (!storageClass(volume).equals(Claims.storageClass(claim))) {
      return Optional.of("storageClassName does not match");
    }
    if (!sameAttributesClass(volume, claim)) {
      return Optional.of("volumeAttributesClassName does not match");
    }
    if (!sameMode(volume, claim)) {
      return Optional.of("incompatible volumeMode");
    }
    return new HashSet<>(volume.getSpec().getAccessModes())
            .containsAll(claim.getSpec().getAccessModes())
        ? Optional.empty()
        : Optional.of("incompatible accessMode");
  }

  /** Returns whether a PV's claimRef refers to this PVC, not an earlier one of the same name. */
  public static boolean isFor(PersistentVolume volume, PersistentVolumeClaim claim) {
    ObjectReference claimRef = volume.getSpec().getClaimRef();
    return claimRef != null
        && claim.getMetadata().getName().equals(claimRef.getName())
        && claim.getMetadata().getNamespace().equals(claimRef.getNamespace())
        && (isEmpty(claimRef.getUid()) || claimRef.getUid().equals(claim.getMetadata().getUid()));
  }

  /** Returns whether a node satisfies a PV's node affinity. */
  public static boolean matchesNodeAffinity(PersistentVolume volume, Node node) {
    VolumeNodeAffinity affinity = volume.getSpec().getNodeAffinity();
    return affinity == null
        || affinity.getRequired() == null
        || NodeSelectors.matchesAny(affinity.getRequired().getNodeSelectorTerms(), node);
  }

  public static boolean sameMode(PersistentVolume volume, PersistentVolumeClaim claim) {
    return Claims.volumeMode(volume.getSpec().getVolumeMode())
        .equals(Claims.volumeMode(claim.getSpec().getVolumeMode()));
  }

  private static boolean sameAttributesClass(PersistentVolume volume, PersistentVolumeClaim claim) {
    return Objects.requireNonNullElse(volume.getSpec().getVolumeAttributesClassName(), "")
        .equals(Objects.requireNonNullElse(claim.getSpec().getVolumeAttributesClassName(), ""));
  }

  public static String storageClass(PersistentVolume volume) {
    return Claims.storageClass(volume.getMetadata(), volume.getSpec().getStorageClassName());
  }

  /** Returns Available, Bound, Released or Failed, or Pending until the controller syncs it. */
  public static String phase(PersistentVolume volume) {
    String phase = volume.getStatus() == null ? null : volume.getStatus().getPhase();
    return phase == null ? "Pending" : phase;
  }

  private static boolean isAvailable(PersistentVolume volume) {
    return phase(volume).equals("Available");
  }

  private static boolean isBeingDeleted(PersistentVolume volume) {
    return volume.getMetadata().getDeletionTimestamp() != null;
  }

  private static long bytes(PersistentVolume volume) {
    return Claims.storage(volume.getSpec().getCapacity());
  }

  private static boolean isEmpty(@Nullable String text) {
    return text == null || text.isEmpty();
  }

  /** Returns the claimRef for a PVC. */
  public static ObjectReference reference(PersistentVolumeClaim claim) {
    ObjectReference reference = new ObjectReference();
    reference.setApiVersion("v1");
    reference.setKind("PersistentVolumeClaim");
    reference.setNamespace(claim.getMetadata().getNamespace());
    reference.setName(claim.getMetadata().getName());
    reference.setUid(claim.getMetadata().getUid());
    reference.setResourceVersion(claim.getMetadata().getResourceVersion());
    return reference;
  }

  /** Returns the PVs of one storage class. */
  public static List<PersistentVolume> ofClass(
      Collection<PersistentVolume> volumes, String storageClass) {
    return volumes.stream().filter(volume -> storageClass(volume).equals(storageClass)).toList();
  }
}
