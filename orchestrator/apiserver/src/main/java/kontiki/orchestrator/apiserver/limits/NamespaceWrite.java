package kontiki.orchestrator.apiserver.limits;

import java.util.Set;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.cache.ObjectSize;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.limits.WriteBudget.Priority;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import org.jspecify.annotations.Nullable;

/**
 * A write, and how the limits of its namespace and of the heap apply to it.
 *
 * @param bytes the length of the value to store
 * @param growthRule for the limits of its namespace
 * @param heapRule for the limit on all objects together
 * @param priority null if the write rate does not apply
 */
record NamespaceWrite(
    ResourceCall call,
    long bytes,
    ObjectSize growth,
    GrowthRule growthRule,
    GrowthRule heapRule,
    @Nullable Priority priority) {
  /** Stale endpoints would send traffic to others' pods. */
  private static final Set<String> ENDPOINTS =
      Set.of("endpoints", "endpointslices.discovery.k8s.io");

  /** Writes to the others, such as status and scale, keep existing workloads running. */
  private static final Set<String> SPEC_SUBRESOURCES = Set.of("", "ephemeralcontainers");

  private static final Set<String> CONTROLLERS =
      Set.of("system:kube-controller-manager", "system:kube-scheduler");

  private static final ApiUserInfo API_SERVER = ApiUserInfo.apiServer();

  private static final int MAX_LEASE_BYTES = 4 << 10;

  /** Larger than ordinary pods and EndpointSlices, so that a large rollout is not slowed. */
  private static final int MAX_FREE_CONTROLLER_BYTES = 64 << 10;

  /**
   * However full the heap is, a controller or node may add this much to a status, or to a system
   * namespace. Heartbeats, leader election and the deletion of objects depend on such writes.
   */
  private static final int MAX_REQUIRED_GROWTH_BYTES = 32 << 10;

  /** How far a write may add to a usage. */
  enum GrowthRule {
    UP_TO_LIMIT,
    UP_TO_RESERVE,
    UNLIMITED
  }

  /** Describes a create, which has no old value, or an update. */
  static NamespaceWrite of(
      ResourceCall call, byte[] value, byte @Nullable [] old, boolean isBeingDeleted) {
    String resource = call.resource().type().groupResource();
    ObjectSize growth =
        ObjectSize.of(call.key(), value)
            .minus(old == null ? ObjectSize.NONE : ObjectSize.of(call.key(), old));
    boolean isRenewal =
        old != null
            && value.length <= MAX_LEASE_BYTES
            && resource.equals("leases.coordination.k8s.io");
    boolean isEssential =
        isRenewal
            || ENDPOINTS.contains(resource)
            || !SPEC_SUBRESOURCES.contains(call.subresource());
    GrowthRule rule = isEssential ? GrowthRule.UP_TO_RESERVE : GrowthRule.UP_TO_LIMIT;
    boolean isRequired =
        isRenewal
            || call.user().equals(API_SERVER)
            || (isController(call.user())
                && growth.heapBytes() <= MAX_REQUIRED_GROWTH_BYTES
                && ((isEssential && old != null)
                    || NamespaceLimitSource.WITHOUT_DEFAULTS.contains(call.namespace())));
    GrowthRule heapRule = isRequired ? GrowthRule.UNLIMITED : rule;
    // The limit must stay adjustable, and the API server reachable through its Service.
    // A deletion can wait for the status of its object.
    if (resource.equals("resourcequotas")
        || (isEssential && call.user().equals(API_SERVER))
        || (isEssential && isBeingDeleted && isController(call.user()))) {
      rule = GrowthRule.UNLIMITED;
    }
    Priority priority = isController(call.user()) ? Priority.CONTROLLER : Priority.NORMAL;
    if (isRenewal) {
      priority = Priority.LEASE;
    } else if (growth.storedBytes() < 0 || isBeingDeleted) {
      priority = Priority.CLEANUP;
    }
    boolean isFree = isFree(call, value) || resource.equals("resourcequotas");
    return new NamespaceWrite(call, value.length, growth, rule, heapRule, isFree ? null : priority);
  }

  /** Describes a further delete request that changes the finalizers or the grace period. */
  static NamespaceWrite ofRepeatedDeletion(ResourceCall call, byte[] value) {
    Priority priority = isFree(call, value) ? null : Priority.CLEANUP;
    return new NamespaceWrite(
        call, value.length, ObjectSize.NONE, GrowthRule.UNLIMITED, GrowthRule.UNLIMITED, priority);
  }

  boolean isEvent() {
    return call.key().startsWith(WatchCacheUpdater.EVENTS);
  }

  boolean isByController() {
    return isController(call.user());
  }

  private static boolean isFree(ResourceCall call, byte[] value) {
    return call.options().dryRun()
        || call.user().groups().contains(ApiUserInfo.MASTERS_GROUP)
        || (isController(call.user()) && value.length <= MAX_FREE_CONTROLLER_BYTES);
  }

  static boolean isController(ApiUserInfo user) {
    return CONTROLLERS.contains(user.name())
        || user.name().startsWith(ApiUserInfo.SERVICE_ACCOUNT_PREFIX + "kube-system:")
        || !user.nodeName().isEmpty();
  }
}
