package kontiki.node.proxy.peers;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Node connectivity metrics, with one series per probed node. */
final class NodeConnectivityMetrics {
  private static final String TO = "to";
  private static final double FIRST_BUCKET_SECONDS = 0.0001;
  private static final double FACTOR = 4;
  private static final int BUCKETS = 8;

  private final Gauge reached;
  private final Histogram roundTrips;
  private final Counter failures;
  private final Set<String> known = new HashSet<>();

  NodeConnectivityMetrics(PrometheusRegistry registry) {
    reached =
        Gauge.builder()
            .name("kontiki_node_reached")
            .help("Whether the last probe of another node succeeded.")
            .labelNames(TO)
            .register(registry);
    roundTrips =
        Histogram.builder()
            .name("kontiki_node_round_trip_seconds")
            .help("Round-trip time of the first packet to another node.")
            .classicOnly()
            .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, FACTOR, BUCKETS)
            .labelNames(TO)
            .register(registry);
    failures =
        Counter.builder()
            .name("kontiki_node_unreached_total")
            .help("Number of failed probes of another node.")
            .labelNames(TO)
            .register(registry);
  }

  /** Removes the series of all other nodes. Not thread-safe. */
  void retain(Collection<String> nodes) {
    known.removeIf(node -> {
      boolean isRemoved = !nodes.contains(node);
      if (isRemoved) {
        reached.remove(node);
        roundTrips.remove(node);
        failures.remove(node);
      }
      return isRemoved;
    });
    known.addAll(nodes);
  }

  void record(NodeProbeResult result) {
    String to = result.peer().name();
    reached.labelValues(to).set(result.isReachable() ? 1 : 0);
    if (result.isReachable()) {
      roundTrips
          .labelValues(to)
          .observe(result.roundTrip().toNanos() / (double) TimeUnit.SECONDS.toNanos(1));
    } else {
      failures.labelValues(to).inc();
    }
  }
}
