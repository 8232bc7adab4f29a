package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import kontiki.node.kubelet.plan.PodResourceRequests;
import org.jspecify.annotations.Nullable;

/**
 * Computes the changes to a Node's extended resources. For a device plugin, capacity counts all
 * devices and allocatable the healthy ones. A resource that an administrator added to the capacity
 * is copied to allocatable, which the scheduler reads. Pure.
 */
final class ExtendedResourcePatch {
  private ExtendedResourcePatch() {}

  /** Returns a merge patch of the Node's status; empty if the status is up to date. */
  static Map<String, Object> of(Node node, Map<String, DeviceResources.Count> devices) {
    NodeStatus status = Objects.requireNonNullElseGet(node.getStatus(), NodeStatus::new);
    Map<String, Quantity> capacity = new HashMap<>(status.getCapacity());
    Map<String, Quantity> allocatable = new HashMap<>(capacity);
    for (String resource : DeviceResources.names(node)) {
      DeviceResources.Count count = devices.getOrDefault(resource, DeviceResources.Count.NONE);
      capacity.put(resource, new Quantity(Integer.toString(count.capacity())));
      allocatable.put(resource, new Quantity(Integer.toString(count.healthy())));
    }
    var capacityChanges = changes(status.getCapacity(), capacity);
    var allocatableChanges = changes(status.getAllocatable(), allocatable);
    return capacityChanges.isEmpty() && allocatableChanges.isEmpty()
        ? Map.of()
        : Map.of("status", Map.of("capacity", capacityChanges, "allocatable", allocatableChanges));
  }

  /** A null value removes the resource. */
  private static Map<String, @Nullable Quantity> changes(
      Map<String, Quantity> current, Map<String, Quantity> desired) {
    Map<String, @Nullable Quantity> changes = new TreeMap<>();
    current.keySet().forEach(name -> changes.put(name, null));
    changes.putAll(desired);
    changes
        .entrySet()
        .removeIf(one ->
            !PodResourceRequests.isExtended(one.getKey())
                || Objects.equals(one.getValue(), current.get(one.getKey())));
    return changes;
  }
}
