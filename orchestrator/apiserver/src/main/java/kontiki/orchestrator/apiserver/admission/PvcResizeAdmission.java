package kontiki.orchestrator.apiserver.admission;

import java.util.Objects;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Allows a PVC to grow only if it is bound and its storage class allows volume expansion. */
public final class PvcResizeAdmission implements AdmissionPlugin {
  private final AdmissionObjectLookup classes;

  public PvcResizeAdmission(AdmissionObjectLookup classes) {
    this.classes = classes;
  }

  @Override
  public void validate(AdmissionRequest request) {
    JsonObject claim = request.object();
    JsonObject old = request.old();
    if (claim == null
        || old == null
        || !request.isMainResource("", "persistentvolumeclaims")
        || size(claim).compareTo(size(old)) <= 0) {
      return;
    }
    if (!"Bound".equals(old.stringAt("status", "phase"))) {
      throw request.call().forbidden("Only bound persistent volume claims can be expanded");
    }
    String name = className(claim);
    JsonObject found =
        name == null || !Objects.equals(name, className(old)) ? null : classes.find("", name);
    if (found == null || !found.bool("allowVolumeExpansion")) {
      throw request
          .call()
          .forbidden(
              "only dynamically provisioned pvc can be resized and the storageclass that"
                  + " provisions the pvc must support resize");
    }
  }

  private static Quantity size(JsonObject claim) {
    Quantity size = Amounts.of(claim.objectAt("spec", "resources", "requests")).get("storage");
    return size == null ? Quantity.ZERO : size;
  }

  private static @Nullable String className(JsonObject claim) {
    String name = claim.stringAt("spec", "storageClassName");
    return name == null || name.isEmpty() ? null : name;
  }
}
