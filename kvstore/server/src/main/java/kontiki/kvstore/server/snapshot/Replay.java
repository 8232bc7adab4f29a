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
final class Replay {
  private final Backup.Point point;
  private final HistoryImport history;
  private final Map<Long, Long> leases = new HashMap<>();
  private final List<String> missing = new ArrayList<>();
  private BackupAuth users;
  private long versions;
  private long newest;
  private long withinNewest;
  private long whole;
  private long timeMillis;

  /**
   * @param users the users and roles in the snapshot
   */
  Replay(Backup.Point point, HistoryImport history, BackupAuth users) {
    this.point = point;
    this.history = history;
    this.users = users;
  }

  /**
   * @throws BackupException if the backup is corrupt before the target revision
   */
  Restore.Changed run() throws IOException {
    whole = point.chain().first().getRevision();
    timeMillis = point.chain().first().getTimeMillis();
    try {
      var unused = point.chain().read(this::take);
    } catch (BackupException damage) {
      if (whole < point.revision()) {
        throw damage;
      }
      // Changes to users and roles are recorded with a short delay.
      missing.add(
          "%s. Users and roles are restored as recorded until %s: later changes to them are missing"
              .formatted(damage.getMessage(), Instant.ofEpochMilli(timeMillis)));
    }
    history.missingLeases(id -> leases.getOrDefault(id, Restore.UNKNOWN_TTL_SECONDS));
    return new Restore.Changed(users, versions, missing);
  }

  private void take(BackupRecord record, long reached) {
    whole = reached;
    timeMillis = Math.max(timeMillis, record.getTimeMillis());
    if (record.getAuth().getRevision() > users.getRevision() && reached <= point.revision()) {
      take(record.getAuth());
    }
    for (BackupLease lease : record.getLeasesList()) {
      leases.put(lease.getId(), lease.getTtlSeconds());
    }
    for (Event event : record.getEventsList()) {
      long revision = event.getKv().getModRevision();
      withinNewest = revision == newest ? withinNewest + 1 : 0;
      newest = revision;
      if (revision <= point.revision()) {
        history.version(
            HistoryRecord.of(
                event.getKv(), withinNewest, event.getType() == Event.EventType.DELETE));
        versions++;
      }
    }
  }

  private void take(BackupAuth changed) {
    long since = changed.getSinceMillis();
    if (changed.getTimeMillis() <= point.untilMillis()) {
      users = changed;
    } else if (since > 0
        && since < point.untilMillis()
        && changed.getTimeMillis() - since > Backup.PRECISION.toMillis()) {
      missing.add(
          "users and roles changed between %s and %s, while the backup was disconnected from the store: they are restored as they were before"
              .formatted(
                  Instant.ofEpochMilli(since), Instant.ofEpochMilli(changed.getTimeMillis())));
    }
  }
}
