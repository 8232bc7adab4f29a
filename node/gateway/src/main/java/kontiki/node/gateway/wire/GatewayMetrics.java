package kontiki.node.gateway.wire;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** The gateway's Prometheus metrics. Thread-safe and non-blocking. */
final class GatewayMetrics {
  /** The limit on distinct service labels; further Services share one label. */
  static final int MAX_SERVICE_LABELS = 1_000;

  /** The status that nginx logs when a client disconnects before the response starts. */
  static final int CLIENT_CLOSED_REQUEST = 499;

  private static final String OVERFLOW_LABEL = "others";
  private static final double[] DURATION_BUCKETS = {0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10, 60};

  private final PrometheusRegistry registry;
  private final Counter requests;
  private final Histogram durations;
  private final Set<String> services = ConcurrentHashMap.newKeySet();

  GatewayMetrics(PrometheusRegistry registry) {
    this.registry = registry;
    requests =
        Counter.builder()
            .name("kontiki_gateway_requests_total")
            .help("Completed requests, by Service port and status code.")
            .labelNames("service", "code")
            .register(registry);
    durations =
        Histogram.builder()
            .name("kontiki_gateway_request_duration_seconds")
            .help("Time from the head of a request to the end of its response.")
            .classicOnly()
            .classicUpperBounds(DURATION_BUCKETS)
            .labelNames("service")
            .register(registry);
  }

  /** Registers the gauge of open client connections. */
  void registerConnectionGauge(IntSupplier plain, IntSupplier secure) {
    var _ =
        GaugeWithCallback.builder()
            .name("kontiki_gateway_connections")
            .help("Open client connections.")
            .labelNames("tls")
            .callback(gauge -> {
              gauge.call(plain.getAsInt(), "no");
              gauge.call(secure.getAsInt(), "yes");
            })
            .register(registry);
  }

  /**
   * Records a completed request.
   *
   * @param service empty if the request was not routed to a Service
   * @param nanos its duration; not recorded for an upgraded connection
   */
  void recordRequest(String service, int status, long nanos) {
    String label =
        services.contains(service) || services.size() < MAX_SERVICE_LABELS && services.add(service)
            ? service
            : OVERFLOW_LABEL;
    requests.labelValues(label, Integer.toString(status)).inc();
    if (status != 101) {
      durations.labelValues(label).observe(nanos / (double) TimeUnit.SECONDS.toNanos(1));
    }
  }
}
