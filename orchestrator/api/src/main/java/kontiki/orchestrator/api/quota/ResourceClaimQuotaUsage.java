package kontiki.orchestrator.api.quota;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * Computes the maximum number of devices of each class that a ResourceClaim can consume
 * (https://kubernetes.io/docs/concepts/policy/resource-quotas/#quota-for-extended-resources). Pure.
 */
final class ResourceClaimQuotaUsage {
  /** Appended to a device class name to form the quota resource name. */
  static final String DEVICE_CLASS_SUFFIX = ".deviceclass.resource.k8s.io/devices";

  /** The count charged for allocation mode All, which is the maximum size of an allocation. */
  private static final long MAX_ALLOCATED_DEVICES = 32;

  private ResourceClaimQuotaUsage() {}

  static Amounts of(JsonObject claim) {

    Amounts usage = Amounts.NONE;
    for (JsonObject request : claim.objectOrEmpty("spec", "devices").objects("requests")) {
      JsonObject exactly = request.object("exactly");
      Amounts requestUsage = exactly == null ? Amounts.NONE : requested(exactly);
      // Only one alternative is allocated, but it is not yet known which, so charge the maximum.
      for (JsonObject choice : request.objects("firstAvailable")) {
        requestUsage = requestUsage.max(requested(choice));
      }
      usage = usage.plus(requestUsage);
    }
    return usage;
  }

  private static Amounts requested(JsonObject request) {
    long count =
        switch (request.string("allocationMode", "ExactCount")) {
          case "ExactCount" -> Math.max(1, request.integer("count", 1));
          case "All" -> MAX_ALLOCATED_DEVICES;
          default -> 0;
        };
    return Amounts.of(
        request.string("deviceClassName", "") + DEVICE_CLASS_SUFFIX, Quantity.of(count));
  }
}
