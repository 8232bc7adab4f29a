package kontiki.orchestrator.api.quota;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * Computes the maximum number of devices of each class that a ResourceClaim can consume
 * (https://kubernetes.io/docs/concepts/policy/resource-quotas/#quota-for-extended-resources). Pure.
 */
final class DeviceAmounts {
  /** Appended to a device class name to form the quota resource name. */
  static final String OF_CLASS = ".deviceclass.resource.k8s.io/devices";

  /** The count charged for allocation mode All, which is the maximum size of an allocation. */
  private static final long ALL = 32;

  private DeviceAmounts() {}

  static Amounts of(JsonObject claim) {
    JsonObject devices = claim.objectAt("spec", "devices");
    Amounts usage = Amounts.NONE;
    for (JsonObject request :
        devices == null ? List.<JsonObject>of() : devices.objects("requests")) {
      JsonObject exactly = request.object("exactly");
      Amounts taken = exactly == null ? Amounts.NONE : wanted(exactly);
      // Only one alternative is allocated, but it is not yet known which, so charge the maximum.
      for (JsonObject choice : request.objects("firstAvailable")) {
        taken = taken.max(wanted(choice));
      }
      usage = usage.plus(taken);
    }
    return usage;
  }

  private static Amounts wanted(JsonObject request) {
    long count =
        switch (request.string("allocationMode", "ExactCount")) {
          case "ExactCount" -> Math.max(1, request.integer("count", 1));
          case "All" -> ALL;
          default -> 0;
        };
    return Amounts.of(request.string("deviceClassName", "") + OF_CLASS, Quantity.of(count));
  }
}
