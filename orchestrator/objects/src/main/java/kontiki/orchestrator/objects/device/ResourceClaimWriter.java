package kontiki.orchestrator.objects.device;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReferenceBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.Internal;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;
import org.jspecify.annotations.Nullable;

/**
 * Changes the allocation and the reservations of ResourceClaims. Each method returns the new
 * version, and fails with a conflict unless the given version is still the current one.
 * Thread-safe.
 */
@Internal
public final class ResourceClaimWriter {
  private final Resource<ResourceClaim> claims;

  public ResourceClaimWriter(ApiClient client) {
    this.claims = client.resource(ResourceClaim.class);
  }

  /** Adds or removes {@link ResourceClaims#FINALIZER}. Sends no request if nothing changes. */
  public ResourceClaim setFinalizer(ResourceClaim claim, boolean present) {
    ObjectMeta meta = claim.getMetadata();
    List<String> finalizers = new ArrayList<>(meta.getFinalizers());
    if (finalizers.removeIf(ResourceClaims.FINALIZER::equals) == present) {
      return claim;
    }
    if (present) {
      finalizers.add(ResourceClaims.FINALIZER);
    }
    return claims
        .inNamespace(meta.getNamespace())
        .mergePatch(
            meta.getName(),
            Map.of(
                "metadata",
                Map.of("resourceVersion", meta.getResourceVersion(), "finalizers", finalizers)));
  }

  /** Allocates a claim and reserves it for a pod, in one write. */
  public ResourceClaim allocate(ResourceClaim claim, AllocationResult allocation, Pod pod) {
    return patchStatus(
        claim, Map.of("allocation", allocation, "reservedFor", consumersWith(claim, pod)));
  }

  /** Reserves an allocated claim for a pod. Checks the version even if it is already reserved. */
  public ResourceClaim reserve(ResourceClaim claim, Pod pod) {
    return setConsumers(claim, consumersWith(claim, pod));
  }

  public ResourceClaim setConsumers(
      ResourceClaim claim, List<ResourceClaimConsumerReference> consumers) {
    return patchStatus(claim, Map.of("reservedFor", consumers));
  }

  /** Removes the allocation with all reservations, and then the finalizer. */
  public ResourceClaim deallocate(ResourceClaim claim) {
    Map<String, @Nullable Object> status = new LinkedHashMap<>();
    List.of("allocation", "reservedFor", "devices").forEach(field -> status.put(field, null));
    return setFinalizer(
        ResourceClaims.allocation(claim).isEmpty() ? claim : patchStatus(claim, status), false);
  }

  private static List<ResourceClaimConsumerReference> consumersWith(ResourceClaim claim, Pod pod) {
    List<ResourceClaimConsumerReference> consumers =
        new ArrayList<>(ResourceClaims.consumers(claim));
    if (!ResourceClaims.isReservedFor(claim, pod)) {
      consumers.add(
          new ResourceClaimConsumerReferenceBuilder()
              .withResource("pods")
              .withName(pod.getMetadata().getName())
              .withUid(pod.getMetadata().getUid())
              .build());
    }
    return consumers;
  }

  private ResourceClaim patchStatus(ResourceClaim claim, Object status) {
    ObjectMeta meta = claim.getMetadata();
    return claims
        .inNamespace(meta.getNamespace())
        .mergePatchStatus(
            meta.getName(),
            Map.of(
                "metadata",
                Map.of("resourceVersion", meta.getResourceVersion()),
                "status",
                status));
  }
}
