package kontiki.orchestrator.scheduler.dra;

import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.device.ResourceClaims;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the devices in use: those of observed allocations, and of assumed ones that are being
 * written. A write is conditional on the claim's version, so its outcome is known once the informer
 * delivers a later version. Until then the devices stay in use, whatever the response was.
 * Thread-safe.
 */
final class ClaimCache implements ResourceHandler<ResourceClaim> {
  /** How the allocations without admin access use a device. */
  record Usage(boolean isAllocated, boolean isExclusive, Map<String, Quantity> consumed) {}

  /** An allocation that the informer has not confirmed. Guarded by the cache's lock. */
  static final class Assumption {
    private final String key;
    final AllocationResult allocation;
    private @Nullable ResourceClaim base;
    private Instant checkAt = Instant.MAX;

    private Assumption(String key, AllocationResult allocation) {
      this.key = key;
      this.allocation = allocation;
    }
  }

  private final Map<String, ResourceClaim> observed = new HashMap<>();
  private final Map<String, Assumption> assumed = new LinkedHashMap<>();
  private final Map<String, List<DeviceRequestAllocationResult>> byDevice = new HashMap<>();
  private final DeviceInformers.Listener listener;

  ClaimCache(DeviceInformers.Listener listener) {
    this.listener = listener;
  }

  @Override
  public void added(ResourceClaim claim) {
    notifyListener(Store.key(claim), observe(claim, true));
  }

  @Override
  public void updated(ResourceClaim old, ResourceClaim claim) {
    added(claim);
  }

  @Override
  public void deleted(ResourceClaim claim) {
    notifyListener(Store.key(claim), observe(claim, false));
  }

  private void notifyListener(String key, boolean freedDevices) {
    listener.claimChanged(key);
    if (freedDevices) {
      listener.devicesChanged();
    }
  }

  /** Returns whether devices became free. */
  private synchronized boolean observe(ResourceClaim claim, boolean exists) {
    String key = Store.key(claim);
    ResourceClaim old = exists ? observed.put(key, claim) : observed.remove(key);
    List<DeviceRequestAllocationResult> before =
        new ArrayList<>(old == null ? List.of() : ResourceClaims.devices(old));
    List<DeviceRequestAllocationResult> after = exists ? ResourceClaims.devices(claim) : List.of();
    Assumption assumption = assumed.get(key);
    if (assumption != null
        && assumption.base != null
        && version(claim) > version(assumption.base)) {
      assumed.remove(key);
      before.addAll(assumption.allocation.getDevices().getResults());
    }
    unindex(before);
    index(after);
    return !after.containsAll(before);
  }

  private static long version(ResourceClaim claim) {
    return Long.parseLong(claim.getMetadata().getResourceVersion());
  }

  private static String id(DeviceRequestAllocationResult device) {
    return ResourceClaims.poolOf(device) + "/" + device.getDevice();
  }

  private void index(List<DeviceRequestAllocationResult> devices) {
    devices.forEach(
        device -> byDevice.computeIfAbsent(id(device), _ -> new ArrayList<>(1)).add(device));
  }

  private void unindex(List<DeviceRequestAllocationResult> devices) {
    devices.forEach(device ->
        byDevice.computeIfPresent(
            id(device), (_, uses) -> uses.remove(device) && uses.isEmpty() ? null : uses));
  }

  synchronized Optional<ResourceClaim> get(String key) {
    return Optional.ofNullable(observed.get(key));
  }

  synchronized boolean isAssumed(String key) {
    return assumed.containsKey(key);
  }

  synchronized Usage usage(PoolDevice device) {
    boolean allocated = false;
    boolean exclusive = false;
    Map<String, Quantity> consumed = new HashMap<>();
    for (DeviceRequestAllocationResult use : byDevice.getOrDefault(device.id, List.of())) {
      if (!Boolean.TRUE.equals(use.getAdminAccess())) {
        allocated = true;
        exclusive |= use.getShareID() == null || !device.isShareable();
        use.getConsumedCapacity()
            .forEach((name, amount) ->
                consumed.merge(name, DeviceCapacities.parse(amount), Quantity::plus));
      }
    }
    return new Usage(allocated, exclusive, consumed);
  }

  /** Marks the devices as in use. The caller must later call {@link #finishWrite}. */
  synchronized Assumption assume(String key, AllocationResult allocation) {
    Assumption assumption = new Assumption(key, allocation);
    if (assumed.putIfAbsent(key, assumption) != null) {
      throw new IllegalStateException("the claim " + key + " is already being allocated");
    }
    index(allocation.getDevices().getResults());
    return assumption;
  }

  /** Records the version on which the write depends. Returns false if that is already outdated. */
  synchronized boolean beginWrite(Assumption assumption, ResourceClaim base) {
    boolean current = get(assumption.key).filter(claim -> version(claim) > version(base)).isEmpty();
    assumption.base = current ? base : null;
    return current;
  }

  /** Frees the devices if no write was sent. Otherwise sets when the write is {@link #overdue}. */
  void finishWrite(Assumption assumption, Instant checkAt) {
    synchronized (this) {
      if (assumption.base != null) {
        assumption.checkAt = checkAt;
        return;
      }
    }
    forget(assumption);
  }

  /** Returns the unconfirmed writes with their base versions, and postpones their next check. */
  synchronized Map<Assumption, ResourceClaim> overdue(Instant now, Instant nextCheck) {
    Map<Assumption, ResourceClaim> due = new LinkedHashMap<>();
    for (Assumption assumption : assumed.values()) {
      if (assumption.base != null && !assumption.checkAt.isAfter(now)) {
        assumption.checkAt = nextCheck;
        due.put(assumption, assumption.base);
      }
    }
    return due;
  }

  /** Frees the devices of a write that can no longer take effect. */
  void forget(Assumption assumption) {
    synchronized (this) {
      if (!assumed.remove(assumption.key, assumption)) {
        return;
      }
      unindex(assumption.allocation.getDevices().getResults());
    }
    notifyListener(assumption.key, true);
  }
}
