package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.util.Optional;
import kontiki.base.Internal;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * The PVC of a node-local volume. The provisioner records it on the PV, and the node keeps it with
 * the data after the PVC is deleted.
 *
 * @param namespaceUid the only namespace that may restore the data
 * @param pvc the UID of the PVC, and the fields that are needed to recreate it
 */
@Internal
public record VolumeOwner(String namespaceUid, JsonObject pvc) {
  /** A field that is missing is empty. */
  public static VolumeOwner of(JsonObject json) {
    return new VolumeOwner(json.stringOrEmpty("namespaceUid"), json.objectOrEmpty("pvc"));
  }

  /** Returns the owner that is recorded on a PV, unless the PV has been given to another PVC. */
  public static Optional<VolumeOwner> recordedOn(PersistentVolume volume) {
    String json = Claims.annotation(volume.getMetadata(), NodeDisk.OWNER);
    var claim = volume.getSpec().getClaimRef();
    return json.isEmpty() || claim == null
        ? Optional.empty()
        : Optional.of(of(Json.parseObject(json)))
            .filter(owner -> owner.pvcUid().equals(claim.getUid()));
  }

  public JsonObject toJson() {
    return JsonObject.of("namespaceUid", namespaceUid, "pvc", pvc.deepCopy());
  }

  public String pvcUid() {
    return pvc.stringOrEmpty("metadata", "uid");
  }

  /** Returns the volume's capacity, such as {@code 1Gi}. */
  public String size() {
    return pvc.objectOrEmpty("spec", "resources", "requests").string("storage", "0");
  }

  public long bytes() {
    return Quantity.parse(size()).units();
  }
}
