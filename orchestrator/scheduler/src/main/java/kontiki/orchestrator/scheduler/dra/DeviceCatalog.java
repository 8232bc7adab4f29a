package kontiki.orchestrator.scheduler.dra;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSelector;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaint;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceToleration;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.DeviceSelectors;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.Variables;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.device.DeviceTaintRules;
import kontiki.orchestrator.objects.device.ResourceClaims;
import org.jspecify.annotations.Nullable;

/** Indexes the resource pools by node, and caches compiled selectors. Not thread-safe. */
final class DeviceCatalog {
  /** The index key of the pools that have a slice without a node name. */
  private static final String ANY_NODE = "";

  private static final int MAX_CACHED_SELECTORS = 128;

  private final SequencedMap<String, Predicate<Variables>> selectors = new LinkedHashMap<>();
  private final Map<String, DevicePool> pools = new HashMap<>();
  private final Map<String, List<DevicePool>> byNode = new HashMap<>();
  private List<ResourceSlice> slices = List.of();
  private @Nullable Store<DeviceTaintRule> taintRules;

  /** Sets the slices and taint rules. Only the pools that have changed are parsed again. */
  void update(List<ResourceSlice> current, Store<DeviceTaintRule> rules) {
    taintRules = rules;
    if (current.equals(slices)) {
      slices = current;
      return;
    }
    Map<String, List<ResourceSlice>> groups =
        current.stream().collect(Collectors.groupingBy(ResourceClaims::poolOf));
    pools.keySet().retainAll(groups.keySet());
    byNode.clear();
    groups.forEach((id, group) -> {
      List<ResourceSlice> latest = ResourceClaims.latestSlices(group);
      DevicePool pool =
          pools.compute(
              id,
              (_, old) ->
                  old != null && old.slices().equals(latest) ? old : DevicePool.of(id, latest));
      Set<String> nodes =
          latest.stream()
              .map(slice -> Objects.requireNonNullElse(slice.getSpec().getNodeName(), ANY_NODE))
              .collect(Collectors.toSet());
      for (String node : nodes.contains(ANY_NODE) ? Set.of(ANY_NODE) : nodes) {
        byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(pool);
      }
    });
    slices = current;
  }

  /**
   * Returns a node's pools in the order of preference. Those that need no preparation are first.
   */
  List<DevicePool> poolsOf(Node node) {
    return Stream.concat(
            byNode.getOrDefault(node.getMetadata().getName(), List.of()).stream(),
            byNode.getOrDefault(ANY_NODE, List.of()).stream()
                .filter(
                    pool -> pool.devices().stream().anyMatch(device -> device.isAvailableOn(node))))
        .sorted(
            Comparator.comparing(DevicePool::hasBindingConditions).thenComparing(DevicePool::id))
        .toList();
  }

  /** Returns whether the taints of a device, from its slice and from rules, are all tolerated. */
  boolean isTolerated(PoolDevice device, List<DeviceToleration> tolerations) {
    Stream<DeviceTaint> fromRules =
        DeviceTaintRules.selecting(
                Objects.requireNonNull(taintRules),
                device.slice.getDriver(),
                device.slice.getPool().getName(),
                device.spec.getName())
            .map(rule -> rule.getSpec().getTaint());
    return Stream.concat(device.spec.getTaints().stream(), fromRules)
        .filter(taint ->
            "NoSchedule".equals(taint.getEffect()) || "NoExecute".equals(taint.getEffect()))
        .allMatch(
            taint -> tolerations.stream().anyMatch(each -> ResourceClaims.tolerates(each, taint)));
  }

  /**
   * Returns whether a device passes all selectors.
   *
   * @param owner the class or claim, for the message of an {@link AllocationException}
   */
  boolean matches(PoolDevice device, List<DeviceSelector> all, String owner, SearchTimer timer) {
    for (int i = 0; i < all.size(); i++) {
      timer.check();
      try {
        if (!selector(all.get(i).getCel().getExpression()).test(device.variables())) {
          return false;
        }
      } catch (CompilationException | EvaluationException e) {
        throw new AllocationException(
            "%s: selector #%d: CEL %s error: %.500s"
                .formatted(
                    owner,
                    i,
                    e instanceof CompilationException ? "compile" : "runtime",
                    e.getMessage()));
      }
    }
    return true;
  }

  private Predicate<Variables> selector(String expression) {
    Predicate<Variables> selector = selectors.computeIfAbsent(expression, DeviceSelectors::compile);
    selectors.putLast(expression, selector);
    if (selectors.size() > MAX_CACHED_SELECTORS) {
      selectors.pollFirstEntry();
    }
    return selector;
  }
}
