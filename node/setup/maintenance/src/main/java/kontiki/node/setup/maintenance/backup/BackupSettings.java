package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.value.CronSchedule;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's settings for backups, which {@link BackupSettingsSecret} stores.
 *
 * @param destination where full backups go; null if none are taken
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
    long snapshotBudgetBytes,
    NamespaceLimits namespaceLimits) {

  public static final BackupSettings DEFAULT =
      new BackupSettings(
          null,
          "",
          new Schedule("0 3 * * *", 7),
          10,
          false,
          new Schedule("@every 12h", 5),
          2L << 30,
          NamespaceLimits.DEFAULT);

  /** Release 1.0.0 stored no limits for namespaces. */
  public BackupSettings {
    namespaceLimits = Objects.requireNonNullElse(namespaceLimits, NamespaceLimits.DEFAULT);
  }

  /**
   * What each namespace may use in a backup.
   *
   * @param seconds the time for its hooks and copies
   * @param bytes the size of its copies on each node; 0 for four times the size of the node's disk
   */
  public record NamespaceLimits(long seconds, long bytes) {
    static final NamespaceLimits DEFAULT = new NamespaceLimits(Duration.ofHours(4).toSeconds(), 0);
  }

  /**
   * When backups are taken, and how many are kept.
   *
   * @param cron the schedule of a CronJob, in UTC, or {@code off}
   * @param tiers which complete backups are kept besides the newest; none before release 2.0
   */
  public record Schedule(String cron, int keep, RetentionTiers tiers) {
    private static final String OFF = "off";
    private static final int MAX_KEEP = 1000;

    /** Throws IllegalArgumentException if a value is invalid. */
    public Schedule {
      tiers = Objects.requireNonNullElse(tiers, RetentionTiers.NONE);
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

    public Schedule(String cron, int keep) {
      this(cron, keep, RetentionTiers.NONE);
    }

    public Optional<Instant> next(Instant after) {
      return cron.equals(OFF)
          ? Optional.empty()
          : CronSchedule.parse(cron).next(after, ZoneOffset.UTC);
    }
  }

  /** Returns the time of the next full backup, if they are scheduled. */
  public Optional<Instant> nextBackup(Instant after) {
    return destination == null ? Optional.empty() : backups.next(after);
  }

  /** The cluster takes no full backups, which is not a failed backup. */
  public static final class NoDestinationException extends IOException {
    private static final long serialVersionUID = 1;

    private NoDestinationException() {
      super(
          "the cluster has no destination for full backups: add one with '%s backup configure DESTINATION'"
              .formatted(ProgramName.NAME));
    }
  }

  public Destination requireDestination() throws NoDestinationException {
    if (destination == null) {
      throw new NoDestinationException();
    }
    return destination;
  }

  @Override
  public String toString() {
    return "BackupSettings[" + destination + "]";
  }
}
