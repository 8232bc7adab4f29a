package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;

/** Allocates the cluster IPs of Services, one for each IP family. */
final class ClusterIpAllocator {
  static final String NONE = "None";

  private final ServiceAllocator allocations;

  ClusterIpAllocator(ServiceAllocator allocations) {
    this.allocations = allocations;
  }

  /**
   * Determines a Service's IP families and allocates its missing cluster IPs.
   *
   * @param oldSpec the previous spec; empty for a new Service
   * @param undo collects actions that release the allocated IPs
   */
  void allocate(JsonObject service, JsonObject oldSpec, boolean dryRun, List<Runnable> undo) {
    JsonObject spec = service.ensureObject("spec");
    if (spec.string("type", "").equals("ExternalName")) {
      return;
    }
    List<FieldError> errors = ServiceIpFamilies.initFamilies(spec, oldSpec, allocations.families());
    if (!errors.isEmpty()) {
      throw ApiErrors.invalid("", "Service", ObjectMetadataAccessor.name(service), errors);
    }
    if (spec.string("clusterIP", "").equals(NONE)) {
      spec.put("clusterIPs", JsonArray.of(NONE));
      return;
    }
    List<String> previous = oldSpec.strings("clusterIPs");
    List<String> requested = spec.strings("clusterIPs");
    List<String> addresses = new ArrayList<>();
    for (String family : spec.strings("ipFamilies")) {
      int index = addresses.size();
      if (index >= requested.size()) {
        addresses.add(allocateNext(service, IpFamily.named(family), dryRun, undo));
      } else {
        if (!previous.contains(requested.get(index))) {
          allocateSpecific(service, requested.get(index), dryRun, undo);
        }
        addresses.add(requested.get(index));
      }
    }
    spec.put("clusterIP", addresses.getFirst());
    spec.put("clusterIPs", JsonArray.copyOf(addresses));
  }

  private String allocateNext(
      JsonObject service, IpFamily family, boolean dryRun, List<Runnable> undo) {
    String allocated =
        allocations.allocateNextAddress(
            family,
            ObjectMetadataAccessor.namespace(service),
            ObjectMetadataAccessor.name(service),
            dryRun);
    if (allocated == null) {
      throw ApiErrors.internal("failed to allocate a serviceIP: range is full");
    }
    if (!dryRun) {
      undo.add(() -> allocations.releaseAddress(allocated));
    }
    return allocated;
  }

  private void allocateSpecific(
      JsonObject service, String requested, boolean dryRun, List<Runnable> undo) {
    String error = allocations.rangeError(requested, dryRun);
    if (error == null && !dryRun) {
      if (allocations.allocateAddress(
          requested,
          ObjectMetadataAccessor.namespace(service),
          ObjectMetadataAccessor.name(service))) {
        undo.add(() -> allocations.releaseAddress(requested));
      } else {
        error = "provided IP is already allocated";
      }
    }
    if (error != null) {
      throw invalidClusterIps(service, "failed to allocate IP " + requested + ": " + error);
    }
  }

  private static StatusException invalidClusterIps(JsonObject service, String message) {
    JsonArray requested = JsonArray.copyOf(service.ensureObject("spec").strings("clusterIPs"));
    return ApiErrors.invalid(
        "",
        "Service",
        ObjectMetadataAccessor.name(service),
        List.of(FieldError.invalid("spec.clusterIPs", requested, message)));
  }

  /** Releases the cluster IPs that a Service no longer has. */
  void release(JsonObject spec, JsonObject oldSpec) {
    List<String> retained = spec.strings("clusterIPs");
    for (String address : oldSpec.strings("clusterIPs")) {
      if (IpAddresses.isAddress(address) && !retained.contains(address)) {
        allocations.releaseAddress(address);
      }
    }
  }
}
