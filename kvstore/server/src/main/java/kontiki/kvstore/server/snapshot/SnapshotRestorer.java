package kontiki.kvstore.server.snapshot;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import kontiki.kvstore.api.backup.Backup;
import kontiki.kvstore.api.backup.BackupException;
import kontiki.kvstore.api.backup.BackupUsers;
import kontiki.kvstore.api.bolt.BoltReader;
import kontiki.kvstore.api.bolt.SnapshotDigest;
import kontiki.kvstore.api.pb.BackupAuth;
import kontiki.kvstore.mvcc.HistoryImport;
import kontiki.kvstore.mvcc.HistoryRecord;
import kontiki.kvstore.mvcc.LeaseTable;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.EtcdMemberStartException;

/**
 * Builds the database of a new member from a snapshot taken by this store or by etcd. All members
 * of a new cluster must be restored from the same file. The old cluster's members, alarms and
 * downgrade state are not restored.
 */
public final class SnapshotRestorer {
  /**
   * The Raft position of the restored state. It is not the first position, so that a member with an
   * empty disk fetches a snapshot instead of replaying the log.
   */
  static final long INDEX = 1;

  static final long TERM = 1;

  /** The TTL for a lease that expired or was revoked before the backup could read its TTL. */
  static final long UNKNOWN_TTL_SECONDS = 60;

  private SnapshotRestorer() {}

  /**
   * Restore options.
   *
   * @param bump added to the latest revision, with all earlier revisions marked compacted, so that
   *     no client sees a revision reused; 0 keeps the revisions in the file
   * @param checkDigest whether the file must end with its SHA-256, which a saved snapshot does and
   *     a copied database does not
   */
  public record Options(long bump, boolean checkDigest) {}

  /**
   * The result of a restore.
   *
   * @param revision the revision of the new store
   * @param versions the number of key versions read
   * @param warnings warnings about data that may not have been restored exactly, one sentence each
   */
  public record Summary(long revision, long versions, List<String> warnings) {}

  /**
   * Restores a snapshot into {@code engineDirectory}, which must not exist.
   *
   * @param revision the revision to restore, or {@link Long#MAX_VALUE} for the latest
   * @throws EtcdMemberStartException if the file cannot be restored; the message says why
   */
  public static Summary run(Path snapshot, long revision, Path engineDirectory, Options options)
      throws IOException {
    return run(snapshot, revision, SnapshotRestorer::noChanges, engineDirectory, options);
  }

  /** Restores the latest revision of a snapshot. */
  public static Summary run(Path snapshot, Path engineDirectory, Options options)
      throws IOException {
    return run(snapshot, Long.MAX_VALUE, engineDirectory, options);
  }

  /** Restores a point in a backup. */
  public static Summary run(Backup.Point point, Path engineDirectory, Options options)
      throws IOException {
    ChangeReplayer changes =
        point.chain().first().getRevision() <= point.revision()
            ? (history, users) -> new BackupReplayer(point, history, users).run()
            : SnapshotRestorer::noChanges;
    return run(point.chain().base(), point.revision(), changes, engineDirectory, options);
  }

  /** Replays the changes made after the snapshot. */
  @FunctionalInterface
  private interface ChangeReplayer {
    /**
     * @param users the users and roles in the snapshot
     */
    ReplayResult replay(HistoryImport history, BackupAuth users) throws IOException;
  }

  /**
   * The result of replaying the changes.
   *
   * @param versions the number of key versions added
   * @param warnings see {@link Summary}
   */
  record ReplayResult(BackupAuth users, long versions, List<String> warnings) {}

  private static Summary run(
      Path snapshot, long revision, ChangeReplayer changes, Path engineDirectory, Options options)
      throws IOException {
    try (FileChannel file = FileChannel.open(snapshot, StandardOpenOption.READ)) {
      if (options.checkDigest()) {
        checkDigest(snapshot, file);
      }
      BoltReader reader = open(snapshot, file);
      try (RocksEngine engine = RocksEngine.open(engineDirectory, RocksSettings.DEFAULT)) {
        RestoreProgressLogger progress = new RestoreProgressLogger(snapshot, file.size());
        return importSnapshot(
            reader, progress, revision, changes, new HistoryImport(engine), options);
      } catch (IllegalArgumentException e) {
        throw new EtcdMemberStartException(snapshot + " is damaged: " + e.getMessage());
      } catch (BackupException e) {
        throw new EtcdMemberStartException(String.valueOf(e.getMessage()));
      }
    }
  }

  /** Replays nothing, but recreates leases revoked between the target revision and the snapshot. */
  private static ReplayResult noChanges(HistoryImport history, BackupAuth users) {
    history.missingLeases(_ -> UNKNOWN_TTL_SECONDS);
    return new ReplayResult(users, 0, List.of());
  }

  private static BoltReader open(Path snapshot, FileChannel file) throws IOException {
    try {
      BoltReader reader = new BoltReader(file);
      if (!reader.buckets().contains("key")) {
        throw new EtcdMemberStartException(
            snapshot + " is not an etcd database: it has no key bucket");
      }
      return reader;
    } catch (IOException e) {
      throw new EtcdMemberStartException(snapshot + ": " + e.getMessage());
    }
  }

  private static Summary importSnapshot(
      BoltReader reader,
      RestoreProgressLogger progress,
      long target,
      ChangeReplayer changes,
      HistoryImport history,
      Options options)
      throws IOException {
    long compactRevision =
        Math.max(meta(reader, "scheduledCompactRev"), meta(reader, "finishedCompactRev"));
    if (target < compactRevision) {
      throw new EtcdMemberStartException(
          "revision %d is not in the snapshot: the store was compacted at revision %d"
              .formatted(target, compactRevision));
    }
    reader.forEach(
        "key",
        (name, value) -> {
          if (ByteBuffer.wrap(name).getLong() <= target) {
            history.version(new HistoryRecord(name, value));
            progress.recordVersion(value.length);
          }
        });
    reader.forEach("lease", (_, lease) -> history.lease(lease(lease)));
    ReplayResult replayed = changes.replay(history, BackupUsers.read(reader));
    BackupAuth users = replayed.users();
    // If authentication was enabled, it stays enabled.
    history.auth(
        users.getEnabled(), users.getRevision(), users.getUsersList(), users.getRolesList());
    long reached = Math.max(history.revision(), compactRevision);
    if (target != Long.MAX_VALUE && reached < target) {
      throw new EtcdMemberStartException(
          "revision " + target + " is a future revision: the latest is " + reached);
    }
    long revision = reached + options.bump();
    history.finish(revision, options.bump() > 0 ? revision : compactRevision, INDEX, TERM);
    return new Summary(revision, progress.versions() + replayed.versions(), replayed.warnings());
  }

  /** Returns the number under the given key in the meta bucket, or -1 if there is none. */
  private static long meta(BoltReader reader, String name) throws IOException {
    byte[] found = value(reader, "meta", name);
    return found.length >= Long.BYTES ? ByteBuffer.wrap(found).getLong() : -1;
  }

  /** Decodes a leasepb.Lease (ID is field 1, TTL is field 2). It restarts with its full TTL. */
  private static LeaseTable.Lease lease(byte[] bytes) throws IOException {
    CodedInputStream fields = CodedInputStream.newInstance(bytes);
    long id = 0;
    long ttl = 0;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> id = fields.readInt64();
        case 2 -> ttl = fields.readInt64();
        default -> {
          var _ = fields.skipField(tag);
        }
      }
    }
    return new LeaseTable.Lease(id, ttl);
  }

  /** Returns the value of a key, or an empty array if there is none. */
  private static byte[] value(BoltReader reader, String bucket, String name) throws IOException {
    byte[][] found = {new byte[0]};
    byte[] target = name.getBytes(StandardCharsets.US_ASCII);
    if (reader.buckets().contains(bucket)) {
      reader.forEach(
          bucket,
          (key, value) -> {
            if (Arrays.equals(key, target)) {
              found[0] = value;
            }
          });
    }
    return found[0];
  }

  private static void checkDigest(Path snapshot, FileChannel file) throws IOException {
    switch (SnapshotDigest.check(file)) {
      case SOUND -> {}
      case MISSING ->
          throw new EtcdMemberStartException(
              snapshot
                  + " does not end with a checksum: it is truncated or a copied database; restore a"
                  + " copied database with --skip-hash-check");
      case WRONG ->
          throw new EtcdMemberStartException(
              snapshot
                  + " is damaged: its content does not match its checksum; use another snapshot");
    }
  }
}
