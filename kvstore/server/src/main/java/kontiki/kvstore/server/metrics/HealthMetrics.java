package kontiki.kvstore.server.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.MetricsWriter;

/** Counts the results of /health and of the checks behind /livez and /readyz. Thread-safe. */
public final class HealthMetrics {
  private record Check(String type, String name) {}

  private final LongAdder successes = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final Map<Check, Boolean> latest = new ConcurrentHashMap<>();
  private final Map<Check, LabeledCounter> results = new ConcurrentHashMap<>();

  public void recordHealth(boolean healthy) {
    (healthy ? successes : failures).increment();
  }

  /** Records a check of the given type, {@code livez} or {@code readyz}. */
  public void recordCheck(String type, String name, boolean passed) {
    Check check = new Check(type, name);
    latest.put(check, passed);
    results
        .computeIfAbsent(check, _ -> new LabeledCounter())
        .increment(passed ? "success" : "error");
  }

  void write(MetricsWriter out) {
    out.counter(
        "etcd_server_health_success", "Number of healthy responses to /health.", successes.sum());
    out.counter(
        "etcd_server_health_failures", "Number of unhealthy responses to /health.", failures.sum());
    MetricsWriter.Family passing =
        out.gauge("etcd_server_healthcheck", "Whether a check passed the last time.");
    latest.forEach(
        (check, passed) -> passing.sample(passed ? 1 : 0, "type", check.type, "name", check.name));
    MetricsWriter.Family total =
        out.counter("etcd_server_healthchecks_total", "Number of checks, by result.");
    results.forEach(
        (check, counts) -> counts.write(total, "status", "type", check.type, "name", check.name));
  }
}
