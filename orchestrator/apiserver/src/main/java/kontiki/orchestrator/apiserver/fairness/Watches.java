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
public final class Watches {
  private static final int WATCHES_PER_SEAT = 10;
  private static final int SEATS_MAX = 10;
  private static final long TELLING_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final ConcurrentMap<Place, Integer> counts = new ConcurrentHashMap<>();

  /**
   * The scope of a watch or a write.
   *
   * @param namespace empty for all namespaces or a cluster-scoped resource
   * @param name empty for all objects, or if the name is not known yet
   */
  public record Place(String group, String resource, String namespace, String name) {}

  /** The seats that a request occupies, and how long it keeps them after the response. */
  public record Work(int seats, long lingerNanos) {
    static final Work PLAIN = new Work(1, 0);
  }

  public void begin(Place place) {
    counts.merge(place, 1, Integer::sum);
  }

  public void end(Place place) {
    counts.computeIfPresent(place, (key, count) -> count == 1 ? null : count - 1);
  }

  /** Estimates the work of a write to the given scope. */
  public Work workOf(Place write) {
    int watching = 0;
    List<String> namespaces =
        write.namespace().isEmpty() ? List.of("") : List.of("", write.namespace());
    List<String> names = write.name().isEmpty() ? List.of("") : List.of("", write.name());
    for (String namespace : namespaces) {
      for (String name : names) {
        Place place = new Place(write.group(), write.resource(), namespace, name);
        watching += counts.getOrDefault(place, 0);
      }
    }
    if (watching < WATCHES_PER_SEAT) {
      return Work.PLAIN;
    }
    int seats = Math.ceilDiv(watching, WATCHES_PER_SEAT);
    int held = Math.min(seats, SEATS_MAX);
    return new Work(held, TELLING_NANOS * seats / held);
  }
}
