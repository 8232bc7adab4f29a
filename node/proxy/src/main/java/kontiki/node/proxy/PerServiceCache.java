package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import kontiki.node.proxy.rules.ListDiffByReference;
import kontiki.orchestrator.client.Store;

/**
 * Caches a value computed from each Service and its slices. API objects are never modified, so a
 * value is recomputed only when the Service or a slice is a different instance. Not thread-safe.
 */
public final class PerServiceCache<T> {
  private record CacheEntry<T>(String key, T result) {}

  private final BiFunction<Service, List<EndpointSlice>, T> compute;
  private final Map<String, List<EndpointSlice>> byService = new HashMap<>();
  private IdentityHashMap<Service, CacheEntry<T>> entries = new IdentityHashMap<>();
  private List<EndpointSlice> knownSlices = List.of();

  public PerServiceCache(BiFunction<Service, List<EndpointSlice>, T> compute) {
    this.compute = compute;
  }

  /** Returns the results in the order of the Services. */
  public List<T> of(Collection<Service> services, Collection<EndpointSlice> slices) {
    Set<String> changedKeys = indexSlices(List.copyOf(slices));
    IdentityHashMap<Service, CacheEntry<T>> before = entries;
    entries = new IdentityHashMap<>(services.size());
    List<T> all = new ArrayList<>(services.size());
    for (Service service : services) {
      CacheEntry<T> one = before.get(service);
      if (one == null || changedKeys.contains(one.key())) {
        String key = Store.key(service);
        one = new CacheEntry<>(key, compute.apply(service, byService.getOrDefault(key, List.of())));
      }
      entries.put(service, one);
      all.add(one.result());
    }
    return all;
  }

  /** Groups slices by Service, and returns the keys of the Services whose slices have changed. */
  private Set<String> indexSlices(List<EndpointSlice> slices) {
    ListDiffByReference<EndpointSlice> difference =
        ListDiffByReference.between(knownSlices, slices);
    knownSlices = slices;
    Set<String> changedKeys = new HashSet<>();
    for (EndpointSlice slice : difference.removed()) {
      for (String key : ProxyObjectReader.serviceKeys(slice)) {
        changedKeys.add(key);
        List<EndpointSlice> serviceSlices = Objects.requireNonNull(byService.get(key));
        serviceSlices.removeIf(one -> one == slice);
        if (serviceSlices.isEmpty()) {
          byService.remove(key);
        }
      }
    }
    for (EndpointSlice slice : difference.added()) {
      for (String key : ProxyObjectReader.serviceKeys(slice)) {
        changedKeys.add(key);
        byService.computeIfAbsent(key, absent -> new ArrayList<>(1)).add(slice);
      }
    }
    return changedKeys;
  }
}
