package kontiki.node.kubelet.pressure;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.PodOrigin;
import kontiki.node.kubelet.pressure.PressurePlan.Breach;
import kontiki.orchestrator.api.value.Quantity;

/** Ranks pods for eviction and builds the eviction message. Pure. */
final class Victims {
  private Victims() {}

  /**
   * Returns the evictable pods in eviction order: those whose usage exceeds their request first,
   * then by lowest priority, then by highest usage above the request. Critical pods are excluded.
   */
  static List<PodUse> of(Signal signal, List<PodUse> pods) {
    Comparator<PodUse> modest = Comparator.comparing(use -> beyond(use, signal) <= 0);
    Comparator<PodUse> priority = Comparator.comparing(use -> PodOrigin.priority(use.pod()));
    Comparator<PodUse> less = Comparator.comparing(use -> -beyond(use, signal));
    boolean canBeAskedFor =
        signal == Signal.MEMORY || signal == Signal.NODE_DISK || signal == Signal.IMAGE_DISK;
    return pods.stream()
        .filter(use -> !PodOrigin.isCritical(use.pod()))
        .sorted((canBeAskedFor ? modest.thenComparing(priority) : priority).thenComparing(less))
        .toList();
  }

  private static long beyond(PodUse use, Signal signal) {
    return use.of(signal) - use.requested(signal);
  }

  /** Returns the eviction message, worded as in Kubernetes. */
  static String message(Breach breach, PodUse victim) {
    Signal signal = breach.signal();
    boolean bytes = signal.resource().equals("memory") || signal.resource().startsWith("eph");
    long least = breach.threshold().least().of(breach.supply().capacity());
    StringBuilder message =
        new StringBuilder(
            "The node was low on resource: %s. Threshold quantity: %s, available: %s. "
                .formatted(
                    signal.resource(),
                    text(least, bytes),
                    text(breach.supply().available(), bytes)));
    for (PodUse.OfContainer each : bytes ? victim.each() : List.<PodUse.OfContainer>of()) {
      long used = signal == Signal.MEMORY ? each.memoryBytes() : each.diskBytes();
      long asked =
          Containers.all(victim.pod().getSpec()).stream()
              .filter(container -> Objects.equals(container.getName(), each.name()))
              .mapToLong(container -> PodUse.request(container, signal))
              .sum();
      if (used > asked) {
        message.append(
            "Container %s was using %s, request is %s, has larger consumption of %s. "
                .formatted(each.name(), text(used, true), text(asked, true), signal.resource()));
      }
    }
    return message.toString();
  }

  private static String text(long amount, boolean bytes) {
    return (bytes && amount != 0 ? Quantity.ofBytes(amount) : Quantity.of(amount)).toString();
  }
}
