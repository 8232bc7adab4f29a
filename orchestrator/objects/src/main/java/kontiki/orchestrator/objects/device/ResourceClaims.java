package kontiki.orchestrator.objects.device;

import com.google.common.base.Strings;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodExtendedResourceClaimStatus;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaint;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceToleration;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.orchestrator.client.Store;

/** Reads ResourceClaims, and the references of pods to them. Pure. */
@Internal
public final class ResourceClaims {
  /** Keeps a claim that the scheduler has allocated until it is deallocated. */
  public static final String FINALIZER = "resource.kubernetes.io/delete-protection";

  /** The maximum length of {@code status.reservedFor}. */
  public static final int MAX_CONSUMERS = 256;

  /** A pod with more claims is not scheduled, and gets no claims from templates. */
  public static final int MAX_PER_POD = 128;

  private ResourceClaims() {}

  /** Returns the status entry for a claim from a template, or empty until it has been created. */
  public static Optional<PodResourceClaimStatus> statusOf(Pod pod, PodResourceClaim entry) {
    return Stream.ofNullable(pod.getStatus())
        .flatMap(status -> status.getResourceClaimStatuses().stream())
        .filter(status -> entry.getName().equals(status.getName()))
        .findFirst();
  }

  /** Returns the name of an entry's ResourceClaim, or empty if it has none yet or needs none. */
  public static Optional<String> nameOf(Pod pod, PodResourceClaim entry) {
    return Optional.ofNullable(entry.getResourceClaimName())
        .or(() -> statusOf(pod, entry).map(PodResourceClaimStatus::getResourceClaimName));
  }

  /** Returns the keys of a pod's ResourceClaims, including the one for its extended resources. */
  public static List<String> keysOf(Pod pod) {
    var extended =
        pod.getStatus() == null ? null : pod.getStatus().getExtendedResourceClaimStatus();
    if (pod.getSpec() == null
        || (extended == null && pod.getSpec().getResourceClaims().isEmpty())) {
      return List.of();
    }
    List<PodResourceClaimStatus> generated =
        pod.getStatus() == null ? List.of() : pod.getStatus().getResourceClaimStatuses();
    return Stream.of(
            pod.getSpec().getResourceClaims().stream().map(PodResourceClaim::getResourceClaimName),
            generated.stream().map(PodResourceClaimStatus::getResourceClaimName),
            Stream.ofNullable(extended).map(PodExtendedResourceClaimStatus::getResourceClaimName))
        .flatMap(names -> names.limit(MAX_PER_POD))
        .filter(Objects::nonNull)
        .map(name -> Store.key(pod.getMetadata().getNamespace(), name))
        .toList();
  }

  public static Optional<AllocationResult> allocation(ResourceClaim claim) {
    return Optional.ofNullable(claim.getStatus()).map(ResourceClaimStatus::getAllocation);
  }

  /** Returns the devices that are allocated to a claim. */
  public static List<DeviceRequestAllocationResult> devices(ResourceClaim claim) {
    return allocation(claim)
        .map(AllocationResult::getDevices)
        .map(DeviceAllocationResult::getResults)
        .orElse(List.of());
  }

  public static List<ResourceClaimConsumerReference> consumers(ResourceClaim claim) {
    return claim.getStatus() == null ? List.of() : claim.getStatus().getReservedFor();
  }

  public static boolean isReservedFor(ResourceClaim claim, Pod pod) {
    return consumers(claim).stream()
        .anyMatch(consumer -> consumer.getUid().equals(pod.getMetadata().getUid()));
  }

  /** Returns the slices of a pool's latest generation, given all slices of the pool. */
  public static List<ResourceSlice> latestSlices(List<ResourceSlice> slices) {
    long latest = slices.stream().mapToLong(ResourceClaims::generation).max().orElse(0);
    return slices.stream().filter(slice -> generation(slice) == latest).toList();
  }

  private static long generation(ResourceSlice slice) {
    return Objects.requireNonNullElse(slice.getSpec().getPool().getGeneration(), 0L);
  }

  /** Returns {@code driver/pool}. */
  public static String poolOf(ResourceSlice slice) {
    return slice.getSpec().getDriver() + "/" + slice.getSpec().getPool().getName();
  }

  /** Returns {@code driver/pool}. */
  public static String poolOf(DeviceRequestAllocationResult device) {
    return device.getDriver() + "/" + device.getPool();
  }

  public static boolean tolerates(DeviceToleration toleration, DeviceTaint taint) {
    return (Strings.isNullOrEmpty(toleration.getEffect())
            || toleration.getEffect().equals(taint.getEffect()))
        && (Strings.isNullOrEmpty(toleration.getKey())
            || toleration.getKey().equals(taint.getKey()))
        && ("Exists".equals(toleration.getOperator())
            || Strings.nullToEmpty(toleration.getValue())
                .equals(Strings.nullToEmpty(taint.getValue())));
  }
}
