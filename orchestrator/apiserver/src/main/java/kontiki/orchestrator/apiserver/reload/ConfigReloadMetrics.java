package kontiki.orchestrator.apiserver.reload;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.orchestrator.api.value.Sha256;

/** The reload metrics of one configuration file, with Kubernetes' metric names. Thread-safe. */
final class ConfigReloadMetrics {
  private static final double MILLIS_PER_SECOND = 1e3;

  private enum Status {
    SUCCESS,
    FAILURE;

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record Reloads(long count, long lastMillis) {}

  private final String prefix;
  private final String server;
  private final InstantSource clock;
  private final Map<Status, Reloads> reloads = new EnumMap<>(Status.class);
  private String configHash;

  /**
   * @param configType the type of configuration, such as {@code authentication}
   * @param server identifies this API server; only its hash is exposed
   */
  ConfigReloadMetrics(String configType, String server, byte[] content, InstantSource clock) {
    this.prefix = "apiserver_" + configType + "_config_controller_";
    this.server = hash(server.getBytes(StandardCharsets.UTF_8));
    this.clock = clock;
    this.configHash = hash(content);
  }

  synchronized void recordSuccess(byte[] content) {
    configHash = hash(content);
    count(Status.SUCCESS);
  }

  synchronized void recordFailure() {
    count(Status.FAILURE);
  }

  private void count(Status status) {
    Reloads before = reloads.getOrDefault(status, new Reloads(0, 0));
    reloads.put(status, new Reloads(before.count() + 1, clock.millis()));
  }

  private static String hash(byte[] content) {
    return "sha256:" + Sha256.hex(content);
  }

  synchronized void write(MetricsWriter out) {
    Family counts = out.counter(prefix + "automatic_reloads_total", "Number of reloads.");
    Family times =
        out.gauge(prefix + "automatic_reload_last_timestamp_seconds", "Time of the last reload.");
    reloads.forEach((status, stats) -> {
      String[] labels = {"apiserver_id_hash", server, "status", status.text()};
      counts.sample(stats.count(), labels);
      times.sample(stats.lastMillis() / MILLIS_PER_SECOND, labels);
    });
    out.gauge(prefix + "last_config_info", "Hash of the configuration in use.")
        .sample(1, "apiserver_id_hash", server, "hash", configHash);
  }
}
