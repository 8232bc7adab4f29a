package kontiki.node.kubelet.pressure;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.plan.Containers;
import org.jspecify.annotations.Nullable;

/**
 * The resource usage of a running pod.
 *
 * @param volumes the bytes used in each node-local volume, by name
 */
public record PodUse(
    Pod pod,
    long memoryBytes,
    long diskBytes,
    long inodes,
    long processes,
    List<OfContainer> each,
    Map<String, Long> volumes) {
  public PodUse {
    each = List.copyOf(each);
    volumes = Map.copyOf(volumes);
  }

  /** The resource usage of one container. */
  public record OfContainer(String name, long memoryBytes, long diskBytes) {}

  long of(Signal signal) {
    return switch (signal) {
      case MEMORY -> memoryBytes;
      case NODE_DISK, IMAGE_DISK -> diskBytes;
      case NODE_INODES, IMAGE_INODES -> inodes;
      case PROCESSES -> processes;
    };
  }

  /** Returns the pod's request for the signal's resource. Inodes and PIDs cannot be requested. */
  long requested(Signal signal) {
    Quantity own =
        pod.getSpec().getResources() == null
            ? null
            : amount(pod.getSpec().getResources().getRequests(), signal);
    return own == null
        ? pod.getSpec().getContainers().stream().mapToLong(one -> request(one, signal)).sum()
            + Containers.inits(pod.getSpec()).stream()
                .filter(Containers::sidecar)
                .mapToLong(one -> request(one, signal))
                .sum()
        : units(own);
  }

  static long request(Container container, Signal signal) {
    Quantity request =
        container.getResources() == null
            ? null
            : amount(container.getResources().getRequests(), signal);
    return request == null ? 0 : units(request);
  }

  private static long units(Quantity quantity) {
    return quantity.getNumericalAmount().setScale(0, RoundingMode.CEILING).longValueExact();
  }

  private static @Nullable Quantity amount(
      @Nullable Map<String, Quantity> requests, Signal signal) {
    return requests == null ? null : requests.get(signal.resource());
  }
}
