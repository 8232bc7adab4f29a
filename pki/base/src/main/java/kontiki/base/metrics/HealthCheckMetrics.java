package kontiki.base.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The {@code /metrics/slis} page of a Kubernetes component: the results of the health checks that
 * probes have run. A scrape runs no check. Thread-safe.
 */
public final class HealthCheckMetrics {
  public static final String PATH = "/metrics/slis";

  private record Check(String name, String type) {}

  private final Map<Check, Boolean> lastResults = new ConcurrentHashMap<>();
  private final LabeledMetric<LongAdder> results =
      LabeledMetric.counter(
          "kubernetes_healthchecks_total", "Health checks by result.", "name", "status", "type");
  private final MetricsRegistry page =
      new MetricsRegistry().add(this::write).add(JvmProcessMetrics::writeStartTime);

  /**
   * Records the result of a check.
   *
   * @param name from a fixed set, never from the request
   * @param type {@code healthz}, {@code livez} or {@code readyz}
   */
  public void record(String name, String type, boolean passed) {
    lastResults.put(new Check(name, type), passed);
    results.labels(name, passed ? "success" : "error", type).increment();
  }

  public MetricsRegistry page() {
    return page;
  }

  private void write(MetricsWriter out) {
    var gauge = out.gauge("kubernetes_healthcheck", "1 if the check last passed, otherwise 0.");
    lastResults.forEach((check, passed) ->
        gauge.sample(passed ? 1 : 0, "name", check.name(), "type", check.type()));
    results.write(out);
  }
}
