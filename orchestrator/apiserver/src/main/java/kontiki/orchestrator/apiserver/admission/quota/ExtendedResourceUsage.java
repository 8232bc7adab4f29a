package kontiki.orchestrator.apiserver.admission.quota;

import java.util.List;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.ExtendedResourceQuota;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionObjectLookup;
import kontiki.orchestrator.apiserver.admission.ResourceClaimStatusAdmission;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.StoredResource;

/** Computes what a new ResourceClaim adds to the usage of extended resources. Thread-safe. */
public record ExtendedResourceUsage(
    StoredResource claims,
    AdmissionObjectLookup pods,
    StoredResource deviceClasses,
    Authorizer authorizer) {
  /**
   * Marks a claim that the controller, which may also allocate, has made from a user's template.
   */
  private static final String TEMPLATE_ENTRY = "resource.kubernetes.io/pod-claim-name";

  /**
   * Deducts what the claim's pod is charged for, but only for a scheduler. Any other user could
   * create many claims for one pod before the cache shows the first.
   */
  public Amounts of(ResourceCall call, JsonObject claim) {
    List<JsonObject> classes =
        deviceClasses.cache().all().stream().map(CachedObject::tree).toList();
    String namespace = ObjectMetadataAccessor.namespace(claim);
    JsonObject owner = ExtendedResourceQuota.ownerPod(claim);
    JsonObject pod = owner == null ? null : pods.find(namespace, owner.string("name", ""));
    List<JsonObject> deducted =
        pod == null
                || claim.at("metadata", "annotations", TEMPLATE_ENTRY) != null
                || !new ResourceClaimStatusAdmission(authorizer).mayAllocate(call)
                || hasClaim(namespace, ObjectMetadataAccessor.uid(pod))
            ? List.of()
            : List.of(pod);
    return ExtendedResourceQuota.ofClaims(List.of(claim), deducted, classes);
  }

  private boolean hasClaim(String namespace, String podUid) {
    return claims.cache().snapshot(namespace + "/").objects().stream()
        .map(claim -> ExtendedResourceQuota.ownerPod(claim.tree()))
        .anyMatch(owner -> owner != null && podUid.equals(owner.get("uid")));
  }
}
