package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;

/**
 * Adds a finalizer to new PVCs, PVs and VolumeAttributesClasses so that they are not deleted while
 * in use. The {@code storageprotection} controller removes it.
 */
public final class StorageObjectInUseProtection implements AdmissionPlugin {
  private static final Map<String, String> FINALIZERS =
      Map.of(
          "persistentvolumeclaims", "kubernetes.io/pvc-protection",
          "persistentvolumes", "kubernetes.io/pv-protection",
          "volumeattributesclasses.storage.k8s.io", "kubernetes.io/vac-protection");

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject object = request.object();
    String finalizer = FINALIZERS.get(request.call().type().groupResource());
    boolean isNew =
        request.operation() == AdmissionRequest.Operation.CREATE
            && request.call().subresource().isEmpty();
    if (object == null || finalizer == null || !isNew) {
      return;
    }
    List<String> present = ObjectMetadataAccessor.finalizers(object);
    if (!present.contains(finalizer)) {
      ObjectMetadataAccessor.of(object).ensureList("finalizers").add(finalizer);
    }
  }
}
