package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A problem that the ConfigMap {@code kube-system/kontiki-backups} records.
 *
 * @param name the name of its alert
 */
public record BackupProblem(String name, String cause) {
  private static final String SNAPSHOT_ERROR = "snapshot-error.";

  /** Returns the problems in the ConfigMap's data. Pure. */
  public static List<BackupProblem> of(JsonObject data, Instant now) {
    List<BackupProblem> problems = new ArrayList<>();
    long failure = seconds(data, "last-failure");
    // A success removes the error, which decides if both happened within one second.
    if (data.has("last-error") || failure > seconds(data, "last-success")) {
      problems.add(
          new BackupProblem(
              "KontikiBackupFailed",
              "the last backup failed %s ago: %s"
                  .formatted(
                      ago(failure, now), data.string("last-error", "no cause is recorded"))));
    }
    long overdue = seconds(data, "overdue-at");
    if (overdue > 0 && overdue < now.getEpochSecond()) {
      problems.add(
          new BackupProblem(
              "KontikiBackupOverdue",
              "a scheduled backup has been overdue for %s: run 'kontiki backup create' to see why"
                  .formatted(ago(overdue, now))));
    }
    for (String key : data.keys()) {
      if (key.startsWith(SNAPSHOT_ERROR)) {
        problems.add(
            new BackupProblem(
                "KontikiSnapshotFailed",
                "the last local snapshot on %s failed: %s"
                    .formatted(key.substring(SNAPSHOT_ERROR.length()), data.string(key, ""))));
      }
    }
    return problems;
  }

  private static long seconds(JsonObject data, String key) {
    String text = data.string(key, "");
    return text.matches("\\d{1,11}") ? Long.parseLong(text) : 0;
  }

  private static String ago(long seconds, Instant now) {
    return HumanDuration.of(Duration.between(Instant.ofEpochSecond(seconds), now));
  }
}
