package kontiki.orchestrator.controllers.daemonset;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Slows down the replacement of one DaemonSet's failed pods, which a kubelet may reject as fast as
 * they are created. Not thread-safe.
 */
final class FailedPodBackoff {
  private static final Duration FIRST = Duration.ofSeconds(1);
  private static final Duration MAX = Duration.ofMinutes(15);

  private record Replacement(Instant time, Duration delay) {}

  private final Map<String, Replacement> lastByNode = new HashMap<>();
  private long generation;

  /** A new spec may have fixed the cause, so it ends all delays. */
  void expire(long currentGeneration, Instant now) {
    lastByNode
        .values()
        .removeIf(last ->
            currentGeneration != generation || last.time.plus(MAX.multipliedBy(2)).isBefore(now));
    generation = currentGeneration;
  }

  /** Returns how long the node's failed pod has to stay. If it may go now, the delay doubles. */
  Optional<Duration> delay(String node, Instant now) {
    Replacement last = lastByNode.get(node);
    if (last != null && last.time.plus(last.delay).isAfter(now)) {
      return Optional.of(Duration.between(now, last.time.plus(last.delay)));
    }
    Duration next = last == null ? FIRST : last.delay.multipliedBy(2);
    lastByNode.put(node, new Replacement(now, next.compareTo(MAX) < 0 ? next : MAX));
    return Optional.empty();
  }
}
