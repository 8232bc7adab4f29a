package kontiki.node.kubelet.probe;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records the results and durations of the probes of the node's pods. Thread-safe. */
public final class ProbeMetrics {
  /**
   * The labels of a metric series.
   *
   * @param type Liveness, Readiness or Startup
   */
  public record Key(
      String namespace,
      String pod,
      String uid,
      String container,
      String type,
      boolean successful) {}

  private final Map<Key, Long> counts = new ConcurrentHashMap<>();
  private final Map<Key, ProbeDurationHistogram> durations = new ConcurrentHashMap<>();

  void record(
      ObjectMeta pod, String container, String type, boolean successful, Duration duration) {
    Key key = new Key(pod.getNamespace(), pod.getName(), pod.getUid(), container, type, successful);
    counts.merge(key, 1L, Long::sum);
    if (successful) {
      durations.merge(
          key,
          ProbeDurationHistogram.NONE.plus(duration),
          (before, unused) -> before.plus(duration));
    }
  }

  /** Removes the metrics of a pod that is no longer probed. */
  void removePod(ObjectMeta pod) {
    counts.keySet().removeIf(key -> key.uid().equals(pod.getUid()));
    durations.keySet().removeIf(key -> key.uid().equals(pod.getUid()));
  }

  /** Returns the durations of successful probes. */
  public Map<Key, ProbeDurationHistogram> durations() {
    return Map.copyOf(durations);
  }

  /** Returns a snapshot of the result counters. */
  public Map<Key, Long> counts() {
    return Map.copyOf(counts);
  }
}
