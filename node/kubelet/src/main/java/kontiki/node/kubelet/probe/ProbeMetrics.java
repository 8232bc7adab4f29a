package kontiki.node.kubelet.probe;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricNumbers;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;

/** Records the results and durations of the probes of the node's pods. Thread-safe. */
public final class ProbeMetrics {
  /**
   * The labels of a metric series.
   *
   * @param type Liveness, Readiness or Startup
   */
  private record Key(
      String namespace, String pod, String uid, String container, String type, boolean successful) {
    String[] labels(String... more) {
      String[] labels = {
        "container", container, "namespace", namespace, "pod", pod, "probe_type", type
      };
      return MetricsWriter.concat(labels, more);
    }
  }

  private final Map<Key, Long> counts = new ConcurrentHashMap<>();
  private final Map<Key, Histogram> durations = new ConcurrentHashMap<>();

  void record(
      ObjectMeta pod, String container, String type, boolean successful, Duration duration) {
    Key key = new Key(pod.getNamespace(), pod.getName(), pod.getUid(), container, type, successful);
    counts.merge(key, 1L, Long::sum);
    if (successful) {
      durations.computeIfAbsent(key, _ -> Histogram.defaultSeconds()).record(duration.toNanos());
    }
  }

  /** Removes the metrics of a pod that is no longer probed. */
  void removePod(ObjectMeta pod) {
    counts.keySet().removeIf(key -> key.uid().equals(pod.getUid()));
    durations.keySet().removeIf(key -> key.uid().equals(pod.getUid()));
  }

  /** Renders {@code /metrics/probes}. Only successful probes have durations. */
  public String text() {
    MetricsWriter out = new MetricsWriter();
    Family probes = out.counter("prober_probe_total", "Probes of containers by their result");
    counts.forEach((key, count) -> {
      String result = key.successful() ? "successful" : "failed";
      probes.sample(count, key.labels("pod_uid", key.uid(), "result", result));
    });
    durations.forEach((key, histogram) ->
        out.histogram(
            "prober_probe_duration_seconds",
            "Duration in seconds for a probe response.",
            histogram,
            key.labels()));
    return MetricNumbers.withGoBounds(out.text());
  }
}
