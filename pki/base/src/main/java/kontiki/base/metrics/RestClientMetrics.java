package kontiki.base.metrics;

import java.util.concurrent.atomic.LongAdder;

/** The HTTP requests that a component sends, under client-go's metric names. Thread-safe. */
public final class RestClientMetrics {
  /** The status of a request that got no response. */
  public static final int NO_RESPONSE = 0;

  private static final String ERROR_CODE = "<error>";
  private static final double[] BUCKETS = {0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60};

  private final LabeledMetric<LongAdder> requests =
      LabeledMetric.counter(
          "rest_client_requests_total", "HTTP requests by status code.", "code", "host", "method");
  private final LabeledMetric<Histogram> durations =
      LabeledMetric.seconds(
          "rest_client_request_duration_seconds",
          "Time from sending a request to its response headers.",
          BUCKETS,
          "host",
          "verb");

  /** Exports a counter at zero, for a client that may never send a request. */
  public void initialize(String method) {
    requests.labels(ERROR_CODE, "", method);
  }

  /** Records a request to a host, which is given with its port. */
  public void record(String host, String method, int status, long nanos) {
    String code = status == NO_RESPONSE ? ERROR_CODE : Integer.toString(status);
    requests.labels(code, host, method).increment();
    durations.labels(host, method).record(nanos);
  }

  public void write(MetricsWriter out) {
    requests.write(out);
    durations.write(out);
  }
}
