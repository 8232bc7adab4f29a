package kontiki.orchestrator.apiserver.reload;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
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

  /** Returns the metrics in Prometheus text format. */
  synchronized String text() {
    String id = "{apiserver_id_hash=\"" + server + "\",";
    StringBuilder counts = new StringBuilder();
    StringBuilder times = new StringBuilder();
    reloads.forEach((status, stats) -> {
      String labels = id + "status=\"" + status.text() + "\"} ";
      counts.append(prefix).append("automatic_reloads_total").append(labels);
      counts.append(stats.count()).append('\n');
      times.append(prefix).append("automatic_reload_last_timestamp_seconds").append(labels);
      times.append(stats.lastMillis() / MILLIS_PER_SECOND).append('\n');
    });
    return type("automatic_reloads_total", "counter")
        + counts
        + type("automatic_reload_last_timestamp_seconds", "gauge")
        + times
        + type("last_config_info", "gauge")
        + prefix
        + "last_config_info"
        + id
        + "hash=\""
        + configHash
        + "\"} 1\n";
  }

  private String type(String name, String type) {
    return "# TYPE " + prefix + name + " " + type + "\n";
  }
}
