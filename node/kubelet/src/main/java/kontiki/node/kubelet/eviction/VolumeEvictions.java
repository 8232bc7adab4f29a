package kontiki.node.kubelet.eviction;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.kubelet.eviction.PressureState.ThresholdBreach;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.usage.VolumeUsageTracker.Overgrown;

/**
 * Changes the order of evictions when a persistent volume has outgrown its request. Its pods go
 * first. That frees no space, so the pressure lasts until someone acts, and evicting every other
 * pod would not end it. Not thread-safe.
 */
final class VolumeEvictions {
  /** A pod is worth evicting if it uses this share of the space that the threshold reserves. */
  private static final int LARGE_POD_PERCENT = 10;

  /** What was available when the overgrown volumes were last written to. */
  private final Map<EvictionSignal, Long> availableWhenStopped =
      new EnumMap<>(EvictionSignal.class);

  /** Returns the volume of a pod that is the furthest over its request. */
  static Optional<Overgrown> volumeOf(PodUsage pod, List<Overgrown> volumes) {
    return volumes.stream()
        .filter(volume -> volume.podUids().contains(pod.pod().getMetadata().getUid()))
        .max(Comparator.comparingLong(Overgrown::excessBytes));
  }

  /**
   * Returns the pod to evict next, if any.
   *
   * @param ranked the pods that may be evicted, in the order of Kubernetes
   */
  Optional<PodUsage> choose(
      ThresholdBreach breach, List<PodUsage> ranked, List<Overgrown> volumes) {
    Optional<PodUsage> writer =
        ranked.stream()
            .filter(pod -> volumeOf(pod, volumes).isPresent())
            .max(
                Comparator.comparingLong(
                    pod -> volumeOf(pod, volumes).orElseThrow().excessBytes()));
    long available = breach.observation().available();
    long threshold = breach.threshold().minAvailable().resolve(breach.observation().capacity());
    long excess = volumes.stream().mapToLong(Overgrown::excessBytes).sum();
    if (writer.isPresent() || volumes.isEmpty() || excess < threshold - available) {
      availableWhenStopped.remove(breach.signal());
      return writer.or(() -> ranked.stream().findFirst());
    }
    if (available < availableWhenStopped.computeIfAbsent(breach.signal(), _ -> available) / 2) {
      // Something else goes on filling the disk.
      availableWhenStopped.put(breach.signal(), available);
      return ranked.stream().findFirst();
    }
    return ranked.stream()
        .filter(pod -> pod.used(breach.signal()) >= threshold / 100 * LARGE_POD_PERCENT)
        .findFirst();
  }

  /** Forgets the last pressure. */
  void reset() {
    availableWhenStopped.clear();
  }
}
