package kontiki.node.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.node.kubelet.pressure.EvictionSignal;

/** The resource usage of a running pod, with the bytes used in each node-local volume by name. */
public record PodUsage(
    Pod pod,
    long memoryBytes,
    long diskBytes,
    long inodes,
    long processes,
    List<ContainerUsage> containers,
    Map<String, Long> volumes) {
  public PodUsage {
    containers = List.copyOf(containers);
    volumes = Map.copyOf(volumes);
  }

  /** The resource usage of one container. */
  public record ContainerUsage(String name, long memoryBytes, long diskBytes) {}

  long used(EvictionSignal signal) {
    return switch (signal) {
      case MEMORY, ALLOCATABLE_MEMORY -> memoryBytes;
      case NODE_DISK, IMAGE_DISK -> diskBytes;
      case NODE_INODES, IMAGE_INODES -> inodes;
      case PROCESSES -> processes;
    };
  }

  /** Returns the pod's request for the signal's resource. Inodes and PIDs cannot be requested. */
  long requested(EvictionSignal signal) {
    Quantity podRequest =
        PodSpecDefaults.resources(pod.getSpec()).getRequests().get(signal.resource());
    return podRequest == null
        ? PodSpecContainers.concurrent(pod.getSpec()).stream()
            .mapToLong(one -> request(one, signal))
            .sum()
        : units(podRequest);
  }

  static long request(Container container, EvictionSignal signal) {
    Quantity request = PodCgroupResourceCalculator.request(container, signal.resource());
    return request == null ? 0 : units(request);
  }

  private static long units(Quantity quantity) {
    return quantity.getNumericalAmount().setScale(0, RoundingMode.CEILING).longValueExact();
  }
}
