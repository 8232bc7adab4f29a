package kontiki.orchestrator.controllers.autoscaling;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** The result of reading one metric from a metrics API. All values are in milli-units. */
sealed interface MetricReading {
  /** One pod's value, measured over a window that ended at the given time. */
  record PodValue(long milli, Instant at, Duration window) {}

  /** Values by pod name. */
  record PerPod(Map<String, PodValue> values) implements MetricReading {}

  /** A single value for the whole workload. */
  record Total(long milli) implements MetricReading {}

  /** The metric could not be read. */
  record Failed(String reason) implements MetricReading {}
}
