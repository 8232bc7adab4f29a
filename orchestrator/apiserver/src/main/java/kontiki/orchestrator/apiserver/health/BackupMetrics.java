package kontiki.orchestrator.apiserver.health;

import java.time.Instant;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;

/**
 * Exports the times that {@code kontiki backup create} records in a ConfigMap, so that every API
 * server reports the backups of all hosts, and those in the annotations of PVCs. Has no state other
 * than the caches.
 */
public final class BackupMetrics {
  private static final String CONFIG_MAP = "kube-system/kontiki-backups";

  private final WatchCache configMaps;
  private final WatchCache claims;

  public BackupMetrics(WatchCache configMaps, WatchCache claims) {
    this.configMaps = configMaps;
    this.claims = claims;
  }

  /** Writes no series for a time that is missing or malformed. */
  public void write(MetricsWriter out) {
    CachedObject results = configMaps.getByName(CONFIG_MAP);
    if (results != null) {
      JsonObject data = results.tree().objectOrEmpty("data");
      write(out, data, "last-success", "Time of the last successful backup, in Unix time.");
      write(out, data, "last-failure", "Time of the last failed backup, in Unix time.");
      write(out, data, "last-check", "Time of the last check that found no damage, in Unix time.");
      if (data.has("suspended")) {
        out.gauge("kontiki_backup_suspended", "1 if backups are suspended since a restore.", 1);
      } else {
        write(out, data, "overdue-at", "When the next scheduled backup is overdue, in Unix time.");
      }
      if (data.has("check-error")) {
        out.gauge("kontiki_backup_damaged", "1 if the last check of the stored data failed.", 1);
      }
      long failing = data.keys().stream().filter(key -> key.startsWith("snapshot-error.")).count();
      if (failing > 0) {
        out.gauge(
            "kontiki_backup_snapshot_failing_hosts",
            "Number of control planes whose last local snapshot failed.",
            (double) failing);
      }
      if (data.has("next-run") || data.has("last-success")) {
        writeClaims(out);
      }
    }
    writeClaimsWithoutCopy(out);
  }

  private void writeClaimsWithoutCopy(MetricsWriter out) {
    MetricsWriter.Family missing = null;
    for (CachedObject claim : claims.all()) {
      JsonObject pvc = claim.tree();
      String copied = pvc.stringOrEmpty("metadata", "annotations", BackupCoverage.LAST_GOOD_COPY);
      if (BackupCoverage.needsCopy(pvc) && Timestamps.parse(copied) == null) {
        if (missing == null) {
          missing =
              out.gauge(
                  "kontiki_backup_volume_without_copy",
                  "1 for a writable PVC that no backup has, and that is not excluded from"
                      + " backups.");
        }
        missing.sample(1, "namespace", claim.namespace(), "persistentvolumeclaim", claim.name());
      }
    }
  }

  private void writeClaims(MetricsWriter out) {
    MetricsWriter.Family copies = null;
    for (CachedObject claim : claims.all()) {
      JsonObject metadata = claim.tree().objectOrEmpty("metadata");
      Instant copied =
          Timestamps.parse(metadata.stringOrEmpty("annotations", BackupCoverage.LAST_GOOD_COPY));
      if (copies == null) {
        copies =
            out.gauge(
                "kontiki_backup_volume_last_good_copy_timestamp_seconds",
                "Time of a PVC's last good copy in a backup, in Unix time; 0 if it has none.");
      }
      copies.sample(
          copied == null ? 0 : (double) copied.getEpochSecond(),
          "namespace",
          claim.namespace(),
          "persistentvolumeclaim",
          claim.name());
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
