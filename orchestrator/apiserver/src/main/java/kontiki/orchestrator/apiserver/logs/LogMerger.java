package kontiki.orchestrator.apiserver.logs;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import kontiki.orchestrator.logs.LogRecord;

/**
 * Merges the sorted records of several nodes by time. A record is ready when every node has reached
 * its time. Records with equal times keep their order of arrival. Not thread-safe.
 */
final class LogMerger {
  /** A record that waits for other nodes, and the action that frees its buffer space. */
  record Pending(LogRecord line, Runnable release, long arrivedNanos, long sequence) {}

  private final Map<String, Instant> positions = new HashMap<>();
  private final PriorityQueue<Pending> pending =
      new PriorityQueue<>(
          Comparator.comparing((Pending one) -> one.line().time())
              .thenComparingLong(Pending::sequence));
  private long sequence;

  void addNode(String node) {
    positions.put(node, Instant.MIN);
  }

  /** Stops waiting for a node, and returns the time that it had reached. */
  Instant removeNode(String node) {
    return Objects.requireNonNull(positions.remove(node));
  }

  void advance(String node, Instant time) {
    positions.computeIfPresent(node, (_, old) -> time.isAfter(old) ? time : old);
  }

  void add(LogRecord line, Runnable release, long nowNanos) {
    advance(line.origin().node(), line.time());
    pending.add(new Pending(line, release, nowNanos, sequence++));
  }

  /** The time that all nodes have reached, or {@link Instant#MAX} if there are none. */
  Instant position() {
    return positions.values().stream().min(Comparator.naturalOrder()).orElse(Instant.MAX);
  }

  /**
   * Removes the records that are ready, oldest first.
   *
   * @param overdue selects records that must not wait any longer; older ones are removed with them
   */
  List<Pending> takeReady(Predicate<Pending> overdue) {
    Instant limit = position();
    for (Pending one : pending) {
      if (one.line().time().isAfter(limit) && overdue.test(one)) {
        limit = one.line().time();
      }
    }
    List<Pending> ready = new ArrayList<>();
    while (!pending.isEmpty() && !pending.element().line().time().isAfter(limit)) {
      ready.add(pending.remove());
    }
    return ready;
  }
}
