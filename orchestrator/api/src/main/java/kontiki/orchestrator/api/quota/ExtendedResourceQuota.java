package kontiki.orchestrator.api.quota;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.base.Internal;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/**
 * Charges ResourceClaims to the extended resources that their DeviceClasses provide, so that one
 * limit covers both ways to request a device. This is in addition to {@link QuotaUsage#of}. Pure.
 */
@Internal
public final class ExtendedResourceQuota {
  /** Followed by its name, this is the extended resource that every DeviceClass provides. */
  static final String DEVICE_CLASS_PREFIX = "deviceclass.resource.kubernetes.io/";

  private static final String REQUESTS = "requests.";
  private static final String ANNOTATION = "resource.kubernetes.io/extended-resource-claim";

  private ExtendedResourceQuota() {}

  /** Returns whether a quota resource limits an extended resource. */
  public static boolean tracks(String name) {
    return name.startsWith(REQUESTS) && QuotaUsage.isExtended(name.substring(REQUESTS.length()));
  }

  /**
   * Returns the usage of claims in one namespace. What a pod is already charged for is deducted
   * from at most one claim: the one that was created for its extended resources.
   */
  public static Amounts ofClaims(
      Iterable<JsonObject> claims, Iterable<JsonObject> pods, Iterable<JsonObject> deviceClasses) {
    Map<String, String> resourceByClass = new HashMap<>();
    deviceClasses.forEach(each ->
        resourceByClass.put(
            each.stringOrEmpty("metadata", "name"),
            each.stringOrEmpty("spec", "extendedResourceName")));
    Map<String, JsonObject> podsByUid = new HashMap<>();
    pods.forEach(pod -> podsByUid.put(pod.stringOrEmpty("metadata", "uid"), pod));
    SortedMap<String, Quantity> total = new TreeMap<>();
    for (JsonObject claim : claims) {
      Amounts usage = requested(claim, resourceByClass);
      JsonObject owner = ownerPod(claim);
      JsonObject pod = owner == null ? null : podsByUid.get(owner.string("uid", ""));
      if (pod != null && mayUse(pod, claim)) {
        podsByUid.remove(pod.stringOrEmpty("metadata", "uid"));
        // A terminating pod is not charged forever, so nothing is deducted for it.
        usage = usage.growthSince(QuotaUsage.of(QuotaUsage.PODS, pod, Instant.MAX));
      }
      usage.byName().forEach((name, count) -> total.merge(name, count, Quantity::plus));
    }
    return new Amounts(total);
  }

  /** Returns the reference to the pod whose extended resources a claim is for, or null. */
  public static @Nullable JsonObject ownerPod(JsonObject claim) {
    if (!"true".equals(claim.at("metadata", "annotations", ANNOTATION))) {
      return null;
    }
    return claim.objectOrEmpty("metadata").objects("ownerReferences").stream()
        .filter(owner ->
            owner.bool("controller")
                && "Pod".equals(owner.get("kind"))
                && "v1".equals(owner.get("apiVersion")))
        .findFirst()
        .orElse(null);
  }

  private static boolean mayUse(JsonObject pod, JsonObject claim) {
    String name = pod.stringAt("status", "extendedResourceClaimStatus", "resourceClaimName");
    return name == null || name.equals(claim.at("metadata", "name"));
  }

  private static Amounts requested(JsonObject claim, Map<String, String> resourceByClass) {
    SortedMap<String, Quantity> usage = new TreeMap<>();
    ResourceClaimQuotaUsage.of(claim)
        .byName()
        .forEach((name, count) -> {
          String deviceClass = name.replace(ResourceClaimQuotaUsage.DEVICE_CLASS_SUFFIX, "");
          usage.put(REQUESTS + DEVICE_CLASS_PREFIX + deviceClass, count);
          String resource = resourceByClass.getOrDefault(deviceClass, "");
          if (!resource.isEmpty()) {
            usage.merge(REQUESTS + resource, count, Quantity::plus);
          }
        });
    return new Amounts(usage);
  }
}
