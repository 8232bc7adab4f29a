package kontiki.orchestrator.apiserver.health;

import kontiki.base.metrics.MetricsWriter;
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
      write(out, results, "success", "Time of the last successful backup, in Unix time.");
      write(out, results, "failure", "Time of the last failed backup, in Unix time.");
    }
  }

  private static void write(MetricsWriter out, CachedObject results, String result, String help) {
    String seconds = results.tree().stringAt("data", "last-" + result);
    if (seconds != null && seconds.matches("\\d{1,12}")) {
      out.gauge(
          "kontiki_backup_last_" + result + "_timestamp_seconds",
          help,
          Double.parseDouble(seconds));
    }
  }
}
