package kontiki.node.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.orchestrator.api.value.Quantity;

/**
 * Finds pods that exceed their ephemeral storage limits. The order of the checks and the messages
 * match Kubernetes (pkg/kubelet/eviction). Pure.
 */
final class EphemeralStorageLimits {
  private static final String RESOURCE = "ephemeral-storage";

  private static final String EMPTY_DIR_SIGNAL = "emptydirfs.limit";
  private static final String POD_SIGNAL = "ephemeralpodfs.limit";
  private static final String CONTAINER_SIGNAL = "ephemeralcontainerfs.limit";

  /** The names of the limits in metrics. */
  static final List<String> SIGNALS = List.of(EMPTY_DIR_SIGNAL, POD_SIGNAL, CONTAINER_SIGNAL);

  record Violation(String signal, String message) {}

  private EphemeralStorageLimits() {}

  /** Returns whether any of the pod's containers or emptyDir volumes has a storage limit. */
  static boolean hasLimits(Pod pod) {
    return pod.getSpec().getVolumes().stream().anyMatch(volume -> limit(volume).isPresent())
        || PodSpecContainers.all(pod.getSpec()).stream().anyMatch(one -> limit(one).isPresent());
  }

  /** Returns the exceeded limit, or empty if the pod is within its limits. */
  static Optional<Violation> violation(PodUsage usage) {
    PodSpec spec = usage.pod().getSpec();
    for (Volume volume : spec.getVolumes()) {
      Optional<Quantity> limit = limit(volume);
      long used = usage.volumes().getOrDefault(volume.getName(), 0L);
      if (limit.isPresent() && exceeds(used, limit.get())) {
        return Optional.of(
            new Violation(
                EMPTY_DIR_SIGNAL,
                "Usage of EmptyDir volume \"%s\" exceeds the limit \"%s\". "
                    .formatted(volume.getName(), limit.get())));
      }
    }
    Optional<Quantity> podLimit = limit(spec);
    if (podLimit.isPresent() && exceeds(usage.diskBytes(), podLimit.get())) {
      return Optional.of(
          new Violation(
              POD_SIGNAL,
              "Pod ephemeral local storage usage exceeds the total limit of containers %s. "
                  .formatted(podLimit.get())));
    }
    for (PodUsage.ContainerUsage each : usage.containers()) {
      Container container = PodSpecContainers.named(spec, each.name());
      Optional<Quantity> limit = container == null ? Optional.empty() : limit(container);
      if (limit.filter(max -> !max.isZero() && exceeds(each.diskBytes(), max)).isPresent()) {
        return Optional.of(
            new Violation(
                CONTAINER_SIGNAL,
                "Container %s exceeded its local ephemeral storage limit \"%s\". "
                    .formatted(each.name(), limit.get())));
      }
    }
    return Optional.empty();
  }

  private static boolean exceeds(long bytes, Quantity limit) {
    return Quantity.ofBytes(bytes).compareTo(limit) > 0;
  }

  private static Optional<Quantity> limit(Volume volume) {
    return Optional.ofNullable(volume.getEmptyDir())
        .map(EmptyDirVolumeSource::getSizeLimit)
        .map(limit -> Quantity.parse(limit.toString()))
        .filter(limit -> limit.signum() > 0);
  }

  private static Optional<Quantity> limit(Container container) {
    return Optional.ofNullable(PodCgroupResourceCalculator.limit(container, RESOURCE))
        .map(limit -> Quantity.parse(limit.toString()));
  }

  /**
   * Returns the sum of the limits of the containers that run concurrently, or the peak during
   * initialization if that is larger. Empty if no container has a limit.
   */
  private static Optional<Quantity> limit(PodSpec spec) {
    Optional<Quantity> total = Optional.empty();
    Optional<Quantity> peak = Optional.empty();
    for (Container init : spec.getInitContainers()) {
      if (PodSpecContainers.isSidecar(init)) {
        total = sum(total, limit(init));
      } else if (limit(init).isPresent()) {
        peak = larger(peak, sum(total, limit(init)));
      }
    }
    for (Container container : spec.getContainers()) {
      total = sum(total, limit(container));
    }
    return larger(total, peak);
  }

  private static Optional<Quantity> sum(Optional<Quantity> one, Optional<Quantity> other) {
    return Stream.concat(one.stream(), other.stream()).reduce(Quantity::plus);
  }

  private static Optional<Quantity> larger(Optional<Quantity> one, Optional<Quantity> other) {
    return Stream.concat(one.stream(), other.stream()).max(Quantity::compareTo);
  }
}
