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
final class Meters {
  /** The limit on distinct service labels; further Services share one label. */
  static final int SERVICES = 1_000;

  /** The status that nginx logs when a client disconnects before the response starts. */
  static final int CLIENT_GONE = 499;

  private static final String BEYOND = "others";
  private static final double[] BOUNDS = {0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10, 60};

  private final PrometheusRegistry registry;
  private final Counter requests;
  private final Histogram durations;
  private final Set<String> services = ConcurrentHashMap.newKeySet();

  Meters(PrometheusRegistry registry) {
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
            .classicUpperBounds(BOUNDS)
            .labelNames("service")
            .register(registry);
  }

  /** Registers the gauge of open client connections. */
  void showConnections(IntSupplier plain, IntSupplier secure) {
    var unused =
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
  void ended(String service, int status, long nanos) {
    String known =
        services.contains(service) || services.size() < SERVICES && services.add(service)
            ? service
            : BEYOND;
    requests.labelValues(known, Integer.toString(status)).inc();
    if (status != 101) {
      durations.labelValues(known).observe(nanos / (double) TimeUnit.SECONDS.toNanos(1));
    }
  }
}
