package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/** Accessors for PersistentVolumeClaims (PVCs), and for the PVCs that a pod uses. */
public final class Claims {
  /** The annotation on a PVC whose binding is complete. */
  public static final String COMPLETED = "pv.kubernetes.io/bind-completed";

  /** The annotation on a PVC or PV that was bound by the controller, not pre-bound by the user. */
  public static final String CHOSEN = "pv.kubernetes.io/bound-by-controller";

  /** The annotation on a PVC that names the node to provision its volume for. */
  public static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

  private static final String BETA_STORAGE_CLASS = "volume.beta.kubernetes.io/storage-class";
  private static final String STORAGE = "storage";

  private Claims() {}

  /** Returns the names of a pod's PVCs, including those created for its ephemeral volumes. */
  public static List<String> of(Pod pod) {
    return volumes(pod).flatMap(volume -> name(pod, volume).stream()).toList();
  }

  /** Returns the {@code namespace/name} of each of a pod's PVCs. */
  public static List<String> keysOf(Pod pod) {
    return of(pod).stream().map(name -> Store.key(pod.getMetadata().getNamespace(), name)).toList();
  }

  /** Returns the name of the PVC behind a pod's volume, or empty for other volume types. */
  public static Optional<String> name(Pod pod, Volume volume) {
    if (volume.getPersistentVolumeClaim() != null) {
      return Optional.of(volume.getPersistentVolumeClaim().getClaimName());
    }
    return volume.getEphemeral() == null
        ? Optional.empty()
        : Optional.of(pod.getMetadata().getName() + "-" + volume.getName());
  }

  public static Stream<Volume> volumes(Pod pod) {
    return pod.getSpec() == null || pod.getSpec().getVolumes() == null
        ? Stream.of()
        : pod.getSpec().getVolumes().stream();
  }

  /** Returns the requested storage class, or an empty string. */
  public static String storageClass(PersistentVolumeClaim claim) {
    return storageClass(claim.getMetadata(), claim.getSpec().getStorageClassName());
  }

  static String storageClass(ObjectMeta metadata, @Nullable String field) {
    String old = annotation(metadata, BETA_STORAGE_CLASS);
    return !old.isEmpty() || field == null ? old : field;
  }

  /** Returns an annotation, or an empty string if it is absent. */
  public static String annotation(ObjectMeta metadata, String name) {
    Map<String, String> annotations = metadata.getAnnotations();
    String value = annotations == null ? null : annotations.get(name);
    return value == null ? "" : value;
  }

  /** Returns the name of the PVC's volume, or an empty string. */
  public static String volumeName(PersistentVolumeClaim claim) {
    String name = claim.getSpec().getVolumeName();
    return name == null ? "" : name;
  }

  /** Returns whether the PVC has been bound, even if its PV has since been lost. */
  public static boolean isBound(PersistentVolumeClaim claim) {
    return !volumeName(claim).isEmpty() && !annotation(claim.getMetadata(), COMPLETED).isEmpty();
  }

  /** Returns the requested storage in bytes. */
  public static long bytes(PersistentVolumeClaim claim) {
    var resources = claim.getSpec().getResources();
    return resources == null ? 0 : storage(resources.getRequests());
  }

  /** Returns the storage quantity of a resource list in bytes, or 0 if it is absent. */
  public static long storage(@Nullable Map<String, Quantity> amounts) {
    Quantity amount = amounts == null ? null : amounts.get(STORAGE);
    return amount == null ? 0 : Quantity.getAmountInBytes(amount).longValue();
  }

  /** Returns the volume mode: Filesystem (the default), or Block for a raw device. */
  static String volumeMode(@Nullable String field) {
    return field == null ? "Filesystem" : field;
  }
}
