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
import kontiki.node.proxy.rules.Difference;
import kontiki.orchestrator.client.Store;

/**
 * Caches a value computed from each Service and its slices. API objects are never modified, so a
 * value is recomputed only when the Service or a slice is a different instance. Not thread-safe.
 */
final class PerService<T> {
  private record Seen<T>(String key, T result) {}

  private final BiFunction<Service, List<EndpointSlice>, T> compute;
  private final Map<String, List<EndpointSlice>> byService = new HashMap<>();
  private IdentityHashMap<Service, Seen<T>> seen = new IdentityHashMap<>();
  private List<EndpointSlice> known = List.of();

  PerService(BiFunction<Service, List<EndpointSlice>, T> compute) {
    this.compute = compute;
  }

  /** Returns the results in the order of the Services. */
  List<T> of(Collection<Service> services, Collection<EndpointSlice> slices) {
    Set<String> touched = sort(List.copyOf(slices));
    IdentityHashMap<Service, Seen<T>> before = seen;
    seen = new IdentityHashMap<>(services.size());
    List<T> all = new ArrayList<>(services.size());
    for (Service service : services) {
      Seen<T> one = before.get(service);
      if (one == null || touched.contains(one.key())) {
        String key = Store.key(service);
        one = new Seen<>(key, compute.apply(service, byService.getOrDefault(key, List.of())));
      }
      seen.put(service, one);
      all.add(one.result());
    }
    return all;
  }

  /** Groups slices by Service, and returns the keys of the Services whose slices have changed. */
  private Set<String> sort(List<EndpointSlice> slices) {
    Difference<EndpointSlice> difference = Difference.between(known, slices);
    known = slices;
    Set<String> touched = new HashSet<>();
    for (EndpointSlice slice : difference.gone()) {
      for (String key : ClusterView.serviceOf(slice)) {
        touched.add(key);
        List<EndpointSlice> own = Objects.requireNonNull(byService.get(key));
        own.removeIf(one -> one == slice);
        if (own.isEmpty()) {
          byService.remove(key);
        }
      }
    }
    for (EndpointSlice slice : difference.come()) {
      for (String key : ClusterView.serviceOf(slice)) {
        touched.add(key);
        byService.computeIfAbsent(key, absent -> new ArrayList<>(1)).add(slice);
      }
    }
    return touched;
  }
}
