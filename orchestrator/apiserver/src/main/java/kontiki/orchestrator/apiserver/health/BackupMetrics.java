package kontiki.orchestrator.apiserver.health;

import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;

/**
 * Exports the times that {@code kontiki backup create} records in a ConfigMap, so that every API
 * server reports the backups of all hosts. Has no state other than the ConfigMap cache.
 */
public final class BackupMetrics {
  private static final String CONFIG_MAP = "kube-system/kontiki-backups";

  private final WatchCache configMaps;

  public BackupMetrics(WatchCache configMaps) {
    this.configMaps = configMaps;
  }

  /** Writes no series for a time that is missing or malformed. */
  public void write(MetricsWriter out) {
    CachedObject results = configMaps.getByName(CONFIG_MAP);
    if (results != null) {
      JsonObject data = results.tree().objectOrEmpty("data");
      write(out, data, "last-success", "Time of the last successful backup, in Unix time.");
      write(out, data, "last-failure", "Time of the last failed backup, in Unix time.");
      write(out, data, "overdue-at", "When the next scheduled backup is overdue, in Unix time.");
      long failing = data.keys().stream().filter(key -> key.startsWith("snapshot-error.")).count();
      if (failing > 0) {
        out.gauge(
            "kontiki_backup_snapshot_failing_hosts",
            "Number of control planes whose last local snapshot failed.",
            (double) failing);
      }
    }
  }

  private static void write(MetricsWriter out, JsonObject data, String key, String help) {
    String seconds = data.string(key, "");
    if (seconds.matches("\\d{1,12}")) {
      out.gauge(
          "kontiki_backup_" + key.replace('-', '_') + "_timestamp_seconds",
          help,
          Double.parseDouble(seconds));
    }
  }
}
