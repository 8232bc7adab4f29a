package kontiki.node.host.backup;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import kontiki.orchestrator.api.value.CronSchedule;
import kontiki.orchestrator.client.ApiClient;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's settings for backups. They are in a Secret, so all control planes share them.
 *
 * @param destination where whole backups go; null if none are taken
 * @param maxPauseSeconds how long a pod without hooks may be paused for a consistent copy
 * @param images whether backups include loaded images
 * @param snapshotBudgetBytes the most disk space for the local snapshots of a control plane
 */
public record BackupSettings(
    @Nullable Destination destination,
    String passphrase,
    Schedule backups,
    long maxPauseSeconds,
    boolean images,
    Schedule snapshots,
    long snapshotBudgetBytes) {

  public static final BackupSettings DEFAULT =
      new BackupSettings(
          null,
          "",
          new Schedule("0 3 * * *", 7),
          10,
          false,
          new Schedule("@every 12h", 5),
          2L << 30);

  private static final String SECRET = "kontiki-backup-settings";

  /**
   * When backups are taken, and how many are kept.
   *
   * @param cron the schedule of a CronJob, in UTC, or {@code off}
   */
  public record Schedule(String cron, int keep) {
    private static final String OFF = "off";
    private static final int MAX_KEEP = 1000;

    /** Throws IllegalArgumentException if a value is invalid. */
    public Schedule {
      if (!cron.equals(OFF)
          && (CronSchedule.problem(cron) != null
              || CronSchedule.parse(cron).next(Instant.EPOCH, ZoneOffset.UTC).isEmpty())) {
        throw new IllegalArgumentException(
            "'%s' is not a schedule: use five cron fields such as '0 3 * * *', '@every 6h' or 'off'"
                .formatted(cron));
      }
      if (keep < 1 || keep > MAX_KEEP) {
        throw new IllegalArgumentException("the number to keep must be from 1 to " + MAX_KEEP);
      }
    }

    public Optional<Instant> next(Instant after) {
      return cron.equals(OFF)
          ? Optional.empty()
          : CronSchedule.parse(cron).next(after, ZoneOffset.UTC);
    }
  }

  /** Returns the time of the next whole backup, if they are scheduled. */
  public Optional<Instant> nextBackup(Instant after) {
    return destination == null ? Optional.empty() : backups.next(after);
  }

  public static BackupSettings read(ApiClient api) throws IOException {
    return SystemObjects.readSecret(api, SECRET, BackupSettings.class).orElse(DEFAULT);
  }

  public void write(ApiClient api) {
    SystemObjects.writeSecret(api, SECRET, this);
  }

  @Override
  public String toString() {
    return "BackupSettings[" + destination + "]";
  }
}
