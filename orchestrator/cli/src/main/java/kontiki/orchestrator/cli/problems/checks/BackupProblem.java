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
public record BackupProblem(String name, String cause, String nextStep) {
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
                  .formatted(ago(failure, now), data.string("last-error", "no cause is recorded")),
              "fix that cause, then run 'kontiki backup create'"));
    }
    long overdue = seconds(data, "overdue-at");
    if (data.has("suspended")) {
      problems.add(
          new BackupProblem(
              "KontikiBackupSuspended",
              "backups are suspended since the restore of %s: run 'kontiki backup configure --resume'"
                  .formatted(data.string("suspended", "")),
              "check --keep, and resume them; in a rehearsal, remove the destination instead"));
    } else if (overdue > 0 && overdue < now.getEpochSecond()) {
      problems.add(
          new BackupProblem(
              "KontikiBackupOverdue",
              "a scheduled backup has been overdue for %s: run 'kontiki backup create' to see why"
                  .formatted(ago(overdue, now)),
              "check the destination and its free space, then run a backup"));
    }
    if (data.has("check-error")) {
      problems.add(
          new BackupProblem(
              "KontikiBackupDamaged",
              "the stored backups are damaged or unreadable: " + data.string("check-error", ""),
              "run 'kontiki backup verify'; if it fails too, configure a new destination"));
    }
    for (String key : data.keys()) {
      if (key.startsWith(SNAPSHOT_ERROR)) {
        problems.add(
            new BackupProblem(
                "KontikiSnapshotFailed",
                "the last local snapshot on %s failed: %s"
                    .formatted(key.substring(SNAPSHOT_ERROR.length()), data.string(key, "")),
                "free space on that host, then run 'kontiki backup create --snapshot'"));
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
