package kontiki.node.kubelet.eviction;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import kontiki.node.kubelet.eviction.PressureState.ThresholdBreach;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.PressureCondition;
import kontiki.orchestrator.api.value.Quantity;

/** Ranks pods for eviction and builds the eviction message. Pure. */
final class EvictionRanking {
  private EvictionRanking() {}

  /**
   * Returns the evictable pods in eviction order: those whose usage exceeds their request first,
   * then by lowest priority, then by highest usage above the request. Critical pods are excluded.
   */
  static List<PodUsage> rank(EvictionSignal signal, List<PodUsage> pods) {
    Comparator<PodUsage> withinRequestLast =
        Comparator.comparing(usage -> usageAboveRequest(usage, signal) <= 0);
    Comparator<PodUsage> priority =
        Comparator.comparing(usage -> StaticMirrorCriticalPods.priority(usage.pod()));
    Comparator<PodUsage> largestExcessFirst =
        Comparator.comparing(usage -> -usageAboveRequest(usage, signal));
    boolean requestable =
        signal.pressure() == PressureCondition.MEMORY
            || signal == EvictionSignal.NODE_DISK
            || signal == EvictionSignal.IMAGE_DISK;
    return pods.stream()
        .filter(usage -> !StaticMirrorCriticalPods.isCritical(usage.pod()))
        .sorted(
            (requestable ? withinRequestLast.thenComparing(priority) : priority)
                .thenComparing(largestExcessFirst))
        .toList();
  }

  private static long usageAboveRequest(PodUsage usage, EvictionSignal signal) {
    return usage.used(signal) - usage.requested(signal);
  }

  /** Returns the eviction message, worded as in Kubernetes. */
  static String message(ThresholdBreach breach, PodUsage victim) {
    EvictionSignal signal = breach.signal();
    boolean bytes = signal.resource().equals("memory") || signal.resource().startsWith("eph");
    long threshold = breach.threshold().minAvailable().resolve(breach.observation().capacity());
    StringBuilder message =
        new StringBuilder(
            "The node was low on resource: %s. Threshold quantity: %s, available: %s. "
                .formatted(
                    signal.resource(),
                    format(threshold, bytes),
                    format(breach.observation().available(), bytes)));
    for (PodUsage.ContainerUsage each :
        bytes ? victim.containers() : List.<PodUsage.ContainerUsage>of()) {
      long used =
          signal.pressure() == PressureCondition.MEMORY ? each.memoryBytes() : each.diskBytes();
      long requested =
          PodSpecContainers.all(victim.pod().getSpec()).stream()
              .filter(container -> Objects.equals(container.getName(), each.name()))
              .mapToLong(container -> PodUsage.request(container, signal))
              .sum();
      if (used > requested) {
        message.append(
            "Container %s was using %s, request is %s, has larger consumption of %s. "
                .formatted(
                    each.name(), format(used, true), format(requested, true), signal.resource()));
      }
    }
    return message.toString();
  }

  private static String format(long amount, boolean bytes) {
    return (bytes && amount != 0 ? Quantity.ofBytes(amount) : Quantity.of(amount)).toString();
  }
}
