package kontiki.orchestrator.apiserver.registry;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;

/**
 * Provides the CIDRs for cluster IPs: those from the flags, and those of ServiceCIDR objects that
 * are ready and not being deleted. Reads from the caches, which may lag slightly. Thread-safe.
 */
public final class ServiceCidrSource {
  public static final String RESOURCE = "servicecidrs.networking.k8s.io";

  /** The name of the default ServiceCIDR, which represents the CIDRs from the flags. */
  public static final String DEFAULT = "kubernetes";

  static final String ADDRESSES = "ipaddresses.networking.k8s.io";

  private final List<ServiceCidr> configured;
  private final Function<String, WatchCache> caches;

  /**
   * @param configured the CIDRs from the flags, at most one per IP family
   * @param caches looks up a resource's cache by name; called lazily
   */
  public ServiceCidrSource(List<ServiceCidr> configured, Function<String, WatchCache> caches) {
    this.configured = List.copyOf(configured);
    this.caches = caches;
  }

  List<ServiceCidr> configured() {
    return configured;
  }

  /** Returns the Ready condition of a ServiceCIDR, or empty if it has none yet. */
  public static Optional<Boolean> readiness(JsonObject range) {
    return range.ensureObject("status").objects("conditions").stream()
        .filter(condition -> condition.string("type", "").equals("Ready"))
        .map(condition -> condition.string("status", "").equals("True"))
        .findFirst();
  }

  /** Returns the CIDRs of a family that are currently usable for allocation, the default first. */
  SequencedSet<ServiceCidr> usableCidrs(IpFamily family) {
    SequencedSet<ServiceCidr> usable = new LinkedHashSet<>();
    boolean hasDefault = false;
    for (CachedObject each : caches.apply(RESOURCE).all()) {
      boolean isDefault = each.name().equals(DEFAULT);
      hasDefault |= isDefault;
      JsonObject range = each.tree();
      if (!ObjectMetadataAccessor.isBeingDeleted(range) && readiness(range).orElse(isDefault)) {
        for (String cidr : range.ensureObject("spec").strings("cidrs")) {
          ServiceCidr.of(cidr)
              .filter(candidate -> candidate.family() == family)
              .ifPresent(isDefault ? usable::addFirst : usable::add);
        }
      }
    }
    if (!hasDefault) {
      // The default ServiceCIDR has not been created yet, or was deleted and will be recreated.
      configured.stream()
          .filter(candidate -> candidate.family() == family)
          .forEach(usable::addFirst);
    }
    return usable;
  }

  /** Returns the IPAddress objects. */
  List<CachedObject> addresses() {
    return caches.apply(ADDRESSES).all();
  }

  /** Returns whether the cache has an IPAddress with this name. */
  boolean isAllocated(String address) {
    return caches.apply(ADDRESSES).getByName(address) != null;
  }
}
