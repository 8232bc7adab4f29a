package kontiki.orchestrator.scheduler.dra;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttribute;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.orchestrator.api.cel.DeviceSelectors;
import kontiki.orchestrator.api.cel.Variables;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.objects.NodeSelectors;
import org.jspecify.annotations.Nullable;

/** A device of a ResourceSlice, with its quantities parsed. Not thread-safe. */
final class PoolDevice {
  /** {@code driver/pool/device}. */
  final String id;

  final ResourceSliceSpec slice;
  final Device spec;
  final Map<String, Quantity> capacity = new TreeMap<>();

  /** The shared counters that the device consumes, by {@code driver/pool/set/counter}. */
  final Map<String, Quantity> counters = new TreeMap<>();

  private @Nullable Variables variables;

  PoolDevice(String pool, ResourceSliceSpec slice, Device spec) {
    this.id = pool + "/" + spec.getName();
    this.slice = slice;
    this.spec = spec;
    spec.getCapacity()
        .forEach((name, each) -> capacity.put(name, DeviceCapacities.parse(each.getValue())));
    spec.getConsumesCounters()
        .forEach(set -> addCounters(counters, pool + "/" + set.getCounterSet(), set.getCounters()));
  }

  static void addCounters(Map<String, Quantity> sums, String set, Map<String, Counter> counters) {
    counters.forEach((name, counter) ->
        sums.merge(set + "/" + name, DeviceCapacities.parse(counter.getValue()), Quantity::plus));
  }

  boolean isShareable() {
    return Boolean.TRUE.equals(spec.getAllowMultipleAllocations());
  }

  @Nullable String nodeName() {
    return selectsNodes() ? spec.getNodeName() : slice.getNodeName();
  }

  @Nullable NodeSelector nodeSelector() {
    return selectsNodes() ? spec.getNodeSelector() : slice.getNodeSelector();
  }

  private boolean selectsNodes() {
    return Boolean.TRUE.equals(slice.getPerDeviceNodeSelection());
  }

  boolean isAvailableOn(Node node) {
    NodeSelector selector = nodeSelector();
    return node.getMetadata().getName().equals(nodeName())
        || Boolean.TRUE.equals(selectsNodes() ? spec.getAllNodes() : slice.getAllNodes())
        || (selector != null && NodeSelectors.matchesAny(selector.getNodeSelectorTerms(), node));
  }

  /** Looks up an attribute by its name with a domain. */
  @Nullable DeviceAttribute attribute(String name) {
    DeviceAttribute found = spec.getAttributes().get(name);
    String domain = slice.getDriver() + "/";
    return found == null && name.startsWith(domain)
        ? spec.getAttributes().get(name.substring(domain.length()))
        : found;
  }

  /** Returns the input of CEL selectors. */
  Variables variables() {
    if (variables == null) {
      Map<String, Object> attributes = new TreeMap<>();
      spec.getAttributes()
          .forEach((name, value) ->
              Optional.<Object>ofNullable(value.getInt())
                  .or(() -> Optional.ofNullable(value.getBool()))
                  .or(() -> Optional.ofNullable(value.getString()))
                  .or(() -> Optional.ofNullable(value.getVersion()).map(DeviceSelectors::version))
                  .ifPresent(scalar -> attributes.put(name, scalar)));
      variables = DeviceSelectors.variables(slice.getDriver(), isShareable(), attributes, capacity);
    }
    return variables;
  }
}
