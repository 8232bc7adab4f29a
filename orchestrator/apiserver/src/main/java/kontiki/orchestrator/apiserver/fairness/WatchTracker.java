package kontiki.orchestrator.apiserver.fairness;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks open watches in order to estimate the cost of a write, which includes notifying every
 * interested watcher (see apiserver, pkg/util/flowcontrol/request/mutating_work_estimator.go).
 * Thread-safe.
 */
public final class WatchTracker {
  private static final int WATCHES_PER_SEAT = 10;
  private static final int SEATS_MAX = 10;
  private static final long NOTIFY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final ConcurrentMap<Scope, Integer> counts = new ConcurrentHashMap<>();

  /**
   * The scope of a watch or a write.
   *
   * @param namespace empty for all namespaces or a cluster-scoped resource
   * @param name empty for all objects, or if the name is not known yet
   */
  public record Scope(String group, String resource, String namespace, String name) {}

  /** The seats that a request occupies, and how long it keeps them after the response. */
  public record WorkEstimate(int seats, long lingerNanos) {
    static final WorkEstimate MINIMAL = new WorkEstimate(1, 0);
  }

  public void register(Scope scope) {
    counts.merge(scope, 1, Integer::sum);
  }

  public void unregister(Scope scope) {
    counts.computeIfPresent(scope, (key, count) -> count == 1 ? null : count - 1);
  }

  /** Estimates the work of a write to the given scope. */
  public WorkEstimate estimateWork(Scope write) {
    int watchers = 0;
    List<String> namespaces =
        write.namespace().isEmpty() ? List.of("") : List.of("", write.namespace());
    List<String> names = write.name().isEmpty() ? List.of("") : List.of("", write.name());
    for (String namespace : namespaces) {
      for (String name : names) {
        Scope scope = new Scope(write.group(), write.resource(), namespace, name);
        watchers += counts.getOrDefault(scope, 0);
      }
    }
    if (watchers < WATCHES_PER_SEAT) {
      return WorkEstimate.MINIMAL;
    }
    int seats = Math.ceilDiv(watchers, WATCHES_PER_SEAT);
    int held = Math.min(seats, SEATS_MAX);
    return new WorkEstimate(held, NOTIFY_NANOS * seats / held);
  }
}
