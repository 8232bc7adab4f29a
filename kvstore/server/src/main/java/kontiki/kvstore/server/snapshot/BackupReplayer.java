package kontiki.kvstore.server.snapshot;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.kvstore.api.backup.Backup;
import kontiki.kvstore.api.backup.BackupException;
import kontiki.kvstore.api.pb.BackupAuth;
import kontiki.kvstore.api.pb.BackupLease;
import kontiki.kvstore.api.pb.BackupRecord;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.mvcc.HistoryImport;
import kontiki.kvstore.mvcc.HistoryRecord;

/** Replays the changes in a backup, from its snapshot up to the target revision. Single use. */
final class BackupReplayer {
  private final Backup.Point point;
  private final HistoryImport history;
  private final Map<Long, Long> leases = new HashMap<>();
  private final List<String> warnings = new ArrayList<>();
  private BackupAuth auth;
  private long versions;
  private long lastRevision;
  private long subRevision;
  private long completeRevision;
  private long timeMillis;

  /**
   * @param auth the users and roles in the snapshot
   */
  BackupReplayer(Backup.Point point, HistoryImport history, BackupAuth auth) {
    this.point = point;
    this.history = history;
    this.auth = auth;
  }

  /**
   * @throws BackupException if the backup is corrupt before the target revision
   */
  SnapshotRestorer.ReplayResult run() throws IOException {
    completeRevision = point.chain().first().getRevision();
    timeMillis = point.chain().first().getTimeMillis();
    try {
      point.chain().read(this::apply);
    } catch (BackupException corruption) {
      if (completeRevision < point.revision()) {
        throw corruption;
      }
      // Changes to users and roles are recorded with a short delay.
      warnings.add(
          "%s. Users and roles are restored as recorded until %s: later changes to them are missing"
              .formatted(corruption.getMessage(), Instant.ofEpochMilli(timeMillis)));
    }
    history.missingLeases(id -> leases.getOrDefault(id, SnapshotRestorer.UNKNOWN_TTL_SECONDS));
    return new SnapshotRestorer.ReplayResult(auth, versions, warnings);
  }

  private void apply(BackupRecord record, long reached) {
    completeRevision = reached;
    timeMillis = Math.max(timeMillis, record.getTimeMillis());
    if (record.getAuth().getRevision() > auth.getRevision() && reached <= point.revision()) {
      apply(record.getAuth());
    }
    for (BackupLease lease : record.getLeasesList()) {
      leases.put(lease.getId(), lease.getTtlSeconds());
    }
    for (Event event : record.getEventsList()) {
      long revision = event.getKv().getModRevision();
      subRevision = revision == lastRevision ? subRevision + 1 : 0;
      lastRevision = revision;
      if (revision <= point.revision()) {
        history.version(
            HistoryRecord.of(
                event.getKv(), subRevision, event.getType() == Event.EventType.DELETE));
        versions++;
      }
    }
  }

  private void apply(BackupAuth changed) {
    long since = changed.getSinceMillis();
    if (changed.getTimeMillis() <= point.untilMillis()) {
      auth = changed;
    } else if (since > 0
        && since < point.untilMillis()
        && changed.getTimeMillis() - since > Backup.PRECISION.toMillis()) {
      warnings.add(
          "users and roles changed between %s and %s, while the backup was disconnected from the store: they are restored as they were before"
              .formatted(
                  Instant.ofEpochMilli(since), Instant.ofEpochMilli(changed.getTimeMillis())));
    }
  }
}
