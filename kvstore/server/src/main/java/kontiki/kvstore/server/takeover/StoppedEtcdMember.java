package kontiki.kvstore.server.takeover;

import com.google.gson.JsonParseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.wal.DamagedLogException;
import kontiki.kvstore.api.wal.EtcdLog;
import kontiki.kvstore.api.wal.RaftEntry;
import kontiki.kvstore.api.wal.RaftPosition;
import kontiki.kvstore.api.wal.SnapshotFile;
import kontiki.kvstore.api.wal.WalDirectory;
import kontiki.kvstore.server.EtcdMemberStartException;

/**
 * A stopped etcd member, as read from its data directory. It is validated before anything is
 * copied, so that a directory that cannot be migrated is rejected early.
 *
 * @param logFiles the WAL files, in order
 * @param members the members of its cluster
 * @param last the index of the last entry to apply
 */
record StoppedEtcdMember(
    EtcdLog log, List<Path> logFiles, EtcdBackendInfo database, List<Member> members, long last) {

  /** The supported storage versions. Before 3.6, etcd stores none. */
  private static final Pattern KNOWN_SCHEMAS = Pattern.compile("|3\\.[67]\\..*");

  /** A snapshot that holds only the membership is a few kilobytes. */
  private static final long MAX_SNAPSHOT_BYTES = 64 << 20;

  /**
   * @param root the data directory
   * @param forceNewCluster whether to accept one member of several, with its uncommitted entries
   * @throws EtcdMemberStartException if it cannot be migrated; the message says why and what to do
   */
  static StoppedEtcdMember read(Path root, Path logDirectory, boolean forceNewCluster)
      throws IOException {
    Path member = root.resolve("member");

    List<Path> files = WalDirectory.files(logDirectory);
    if (files.isEmpty()) {
      throw MigrationErrors.missingLog(root, logDirectory);
    }
    EtcdLog log = EtcdLog.read(files);
    Path snapshots = member.resolve("snap");
    EtcdBackendInfo database = database(snapshots.resolve("db"));
    RaftPosition snapshot = newestSnapshot(log, snapshots, database);
    if (snapshot.index() > database.appliedIndex()) {
      // etcd stopped after receiving another member's database but before moving it into place.
      database = database(snapshots.resolve("%016x.snap.db".formatted(snapshot.index())));
    }
    requireKnownSchema(root, database);
    long coveredIndex = Math.min(snapshot.index(), database.appliedIndex());
    if (log.last() > coveredIndex && log.first() > coveredIndex + 1) {
      throw new DamagedLogException(
          "the log begins with entry "
              + log.first()
              + ", but needs all entries after "
              + coveredIndex);
    }
    StoppedEtcdMember committed =
        scanLog(root, log, files, database, members(snapshots, snapshot), snapshot.index());
    if (forceNewCluster) {
      return committed.withWholeLog(snapshot);
    }
    // Members that were restored from a snapshot and never started all have the same state.
    boolean hasRun = log.first() > 1 || log.last() > committed.members.size();
    if (hasRun && committed.members.size() > 1) {
      throw MigrationErrors.multipleMembers(root, committed.members.size());
    }
    return committed;
  }

  /** Includes the entries that are not known to be committed, unless the snapshot replaced them. */
  private StoppedEtcdMember withWholeLog(RaftPosition snapshot) throws IOException {
    long[] end = {last};
    log.forEach(
        Math.max(last + 1, log.first()),
        log.last(),
        entry -> {
          if (entry.index() == end[0] + 1 && entry.term() >= snapshot.term()) {
            end[0] = entry.index();
          }
        });
    return new StoppedEtcdMember(log, logFiles, database, members, end[0]);
  }

  private static EtcdBackendInfo database(Path file) throws IOException {
    if (!Files.exists(file)) {
      throw new IOException(file + " is missing");
    }
    try {
      return EtcdBackendInfo.read(file);
    } catch (IOException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private static void requireKnownSchema(Path root, EtcdBackendInfo database) {
    if (!KNOWN_SCHEMAS.matcher(database.version()).matches()) {
      throw MigrationErrors.schemaTooNew(root, database);
    }
  }

  /** Returns the newest committed snapshot, or position 0 if there is none. */
  private static RaftPosition newestSnapshot(
      EtcdLog log, Path directory, EtcdBackendInfo database) {
    long committed = Math.max(log.committed(), database.appliedIndex());
    return log.snapshots().reversed().stream()
        .filter(snapshot -> snapshot.index() > 0 && snapshot.index() <= committed)
        .filter(snapshot -> Files.exists(directory.resolve(SnapshotFile.name(snapshot))))
        .findFirst()
        .orElse(new RaftPosition(0, 0));
  }

  private static WalMembershipReplayer members(Path directory, RaftPosition snapshot)
      throws IOException {
    if (snapshot.index() == 0) {
      return new WalMembershipReplayer();
    }
    Path file = directory.resolve(SnapshotFile.name(snapshot));
    if (Files.size(file) > MAX_SNAPSHOT_BYTES) {
      throw new IOException(file + " is too large: it probably holds many etcd v2 keys");
    }
    try {
      return new WalMembershipReplayer(EtcdV2Store.parse(SnapshotFile.read(file)));
    } catch (JsonParseException e) {
      throw new IOException(file + " has no valid member list", e);
    }
  }

  /** Scans the log after the snapshot to find the membership and the last committed entry. */
  private static StoppedEtcdMember scanLog(
      Path root,
      EtcdLog log,
      List<Path> files,
      EtcdBackendInfo database,
      WalMembershipReplayer members,
      long snapshot)
      throws IOException {
    long committed = Math.max(log.committed(), Math.max(snapshot, database.appliedIndex()));
    long[] last = {Math.max(snapshot, Math.min(committed, log.last()))};
    log.forEach(
        Math.max(snapshot + 1, log.first()),
        log.last(),
        entry -> {
          // A sole member has committed every entry on its disk: it responds to clients before it
          // logs the commit index.
          if (entry.index() <= committed
              || (entry.index() == last[0] + 1 && members.isSoleMember(log.memberId()))) {
            members.apply(read(entry));
            last[0] = Math.max(last[0], entry.index());
          }
        });
    if (!members.version2Keys().isEmpty()) {
      throw MigrationErrors.hasV2Keys(root, members.version2Keys().iterator().next());
    }
    if (members.all().stream().noneMatch(member -> member.getID() == log.memberId())) {
      throw MigrationErrors.memberRemoved(root);
    }
    return new StoppedEtcdMember(log, files, database, members.all(), last[0]);
  }

  long clusterId() {
    return log.clusterId();
  }

  long id() {
    return log.memberId();
  }

  static EtcdLogOperation read(RaftEntry entry) throws IOException {
    try {
      return EtcdEntryParser.read(entry);
    } catch (IOException e) {
      throw new IOException("cannot parse log entry " + entry.index() + ": " + e.getMessage(), e);
    }
  }
}
