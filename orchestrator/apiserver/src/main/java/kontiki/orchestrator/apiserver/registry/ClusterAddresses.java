package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;

/** Allocates the cluster IPs of Services, one for each IP family. */
final class ClusterAddresses {
  static final String NONE = "None";

  private final ServiceAllocations allocations;

  ClusterAddresses(ServiceAllocations allocations) {
    this.allocations = allocations;
  }

  /**
   * Determines a Service's IP families and allocates its missing cluster IPs.
   *
   * @param before the previous spec; empty for a new Service
   * @param undo collects actions that release the allocated IPs
   */
  void claim(JsonObject service, JsonObject before, boolean dryRun, List<Runnable> undo) {
    JsonObject spec = service.ensureObject("spec");
    if (spec.string("type", "").equals("ExternalName")) {
      return;
    }
    List<FieldError> errors = ServiceFamilies.settle(spec, before, allocations.families());
    if (!errors.isEmpty()) {
      throw Failures.invalid("", "Service", ObjectMeta.name(service), errors);
    }
    if (spec.string("clusterIP", "").equals(NONE)) {
      spec.put("clusterIPs", JsonArray.of(NONE));
      return;
    }
    List<String> had = before.strings("clusterIPs");
    List<String> asked = spec.strings("clusterIPs");
    List<String> addresses = new ArrayList<>();
    for (String family : spec.strings("ipFamilies")) {
      int index = addresses.size();
      if (index >= asked.size()) {
        addresses.add(takeAny(service, IpFamily.named(family), dryRun, undo));
      } else {
        if (!had.contains(asked.get(index))) {
          take(service, asked.get(index), dryRun, undo);
        }
        addresses.add(asked.get(index));
      }
    }
    spec.put("clusterIP", addresses.getFirst());
    spec.put("clusterIPs", JsonArray.copyOf(addresses));
  }

  private String takeAny(JsonObject service, IpFamily family, boolean dryRun, List<Runnable> undo) {
    String given =
        allocations.takeAnyAddress(
            family, ObjectMeta.namespace(service), ObjectMeta.name(service), dryRun);
    if (given == null) {
      throw Failures.internal("failed to allocate a serviceIP: range is full");
    }
    if (!dryRun) {
      undo.add(() -> allocations.giveAddress(given));
    }
    return given;
  }

  private void take(JsonObject service, String asked, boolean dryRun, List<Runnable> undo) {
    String refusal = allocations.refusal(asked, dryRun);
    if (refusal == null && !dryRun) {
      if (allocations.takeAddress(asked, ObjectMeta.namespace(service), ObjectMeta.name(service))) {
        undo.add(() -> allocations.giveAddress(asked));
      } else {
        refusal = "provided IP is already allocated";
      }
    }
    if (refusal != null) {
      throw refused(service, "failed to allocate IP " + asked + ": " + refusal);
    }
  }

  private static StatusException refused(JsonObject service, String words) {
    JsonArray asked = JsonArray.copyOf(service.ensureObject("spec").strings("clusterIPs"));
    return Failures.invalid(
        "",
        "Service",
        ObjectMeta.name(service),
        List.of(FieldError.invalid("spec.clusterIPs", asked, words)));
  }

  /** Releases the cluster IPs that a Service no longer has. */
  void release(JsonObject spec, JsonObject before) {
    List<String> kept = spec.strings("clusterIPs");
    for (String address : before.strings("clusterIPs")) {
      if (IpAddresses.isAddress(address) && !kept.contains(address)) {
        allocations.giveAddress(address);
      }
    }
  }
}
