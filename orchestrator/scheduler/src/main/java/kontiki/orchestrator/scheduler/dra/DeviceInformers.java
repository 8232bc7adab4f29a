package kontiki.orchestrator.scheduler.dra;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.api.cel.DeviceSelectors;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.device.DeviceTaintRules;
import kontiki.orchestrator.objects.device.ResourceClaims;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.jspecify.annotations.Nullable;

/**
 * Watches DeviceClasses, and from {@link #watchClaims} on also ResourceClaims, ResourceSlices and
 * DeviceTaintRules. It is created for the first pod that may need devices, so other clusters pay
 * nothing. Only the scheduling thread may use it, except for {@link #watchClaims}.
 */
public final class DeviceInformers {
  /** Receives the changes that may help pending pods, on any thread. */
  public interface Listener {
    /** Devices have become free, or a class, slice or taint rule has changed. */
    default void devicesChanged() {}

    default void claimChanged(String key) {}
  }

  private record Watches(
      Informer<ResourceClaim> claims,
      Informer<ResourceSlice> slices,
      Informer<DeviceTaintRule> taintRules) {}

  final ClaimCache claims;
  final Informer<DeviceClass> classes;
  private final InformerSet informers;
  private final Listener listener;
  private final DeviceCatalog catalog = new DeviceCatalog();
  private volatile @Nullable Watches watches;

  public DeviceInformers(InformerSet informers, Listener listener) {
    this.informers = informers;
    this.listener = listener;
    this.claims = new ClaimCache(listener);
    this.classes = informers.addLate(DeviceClass.class, this::reportChanges);
  }

  private void reportChanges(Informer<?> informer) {
    informer.handler(ResourceHandler.each(_ -> listener.devicesChanged()));
  }

  /** Starts the remaining informers. Call it once. It blocks for a few seconds at most. */
  public void watchClaims() {
    // Loading the CEL compiler is slow, and must not count as the search time of the first pod.
    DeviceSelectors.compile("device.driver == ''");
    watches =
        new Watches(
            informers.addLate(
                ResourceClaim.class,
                informer -> informer.index(Indexes.OWNER, Indexes::ownerUids).handler(claims)),
            informers.addLate(ResourceSlice.class, this::reportChanges),
            DeviceTaintRules.watch(informers, _ -> listener.devicesChanged()));
  }

  public boolean hasSynced() {
    Watches current = watches;
    return current != null
        && classes.hasSynced()
        && current.claims().hasSynced()
        && current.slices().hasSynced()
        && current.taintRules().hasSynced();
  }

  /** Returns a copy of the pod that knows which of its extended resources a class provides. */
  public PodInfo resolveClasses(PodInfo pod) {
    Map<String, String> names = new HashMap<>();
    pod.requests()
        .extended()
        .forEach((resource, amount) ->
            ExtendedResourceClaim.classOf(resource, classes.store())
                .filter(_ -> amount > 0)
                .ifPresent(found -> names.put(resource, Store.key(found))));
    return pod.withDeviceClasses(names);
  }

  DeviceCatalog catalog() {
    Watches current = Objects.requireNonNull(watches);
    catalog.update(current.slices().store().list(), current.taintRules().store());
    return catalog;
  }

  List<ResourceClaim> extendedResourceClaims(Pod pod) {
    return Objects.requireNonNull(watches).claims().store().ownedBy(pod).stream()
        .filter(claim -> ExtendedResourceClaim.isFor(pod, claim))
        .limit(ResourceClaims.MAX_PER_POD)
        .toList();
  }
}
