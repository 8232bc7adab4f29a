package kontiki.kvstore.server.takeover;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.api.wal.WalDirectory;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.kvstore.server.auth.PasswordHasher;
import kontiki.kvstore.server.membership.ForcedClusterRecovery;
import kontiki.kvstore.server.membership.MemberBootstrap;
import kontiki.kvstore.server.raft.storage.MemberDbDirectories;
import kontiki.kvstore.server.snapshot.SnapshotRestorer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the data directory of a stopped etcd member. The new state is built in a staging
 * directory and takes effect only when complete, so the migration restarts after a crash. The
 * caller must hold the directory's lock.
 */
public final class EtcdDataMigration {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdDataMigration.class);

  /** Relative to {@code member/}. */
  private static final String STAGING_DIRECTORY = "db.taken";

  /**
   * Settings that etcd uses at apply time, and this store before proposing.
   *
   * @param passwords hashes the plaintext passwords in an etcd 3.4 log
   * @param minLeaseTtlSeconds the minimum lease TTL
   */
  public record Settings(PasswordHasher passwords, long minLeaseTtlSeconds) {}

  private final Path root;
  private final Path member;
  private final Path wal;
  private final Settings settings;

  /**
   * @param root the data directory
   * @param wal the result of {@link #walDirectory}
   */
  public EtcdDataMigration(Path root, Path wal, Settings settings) {
    this.wal = wal;
    this.root = root;
    this.member = root.resolve("member");
    this.settings = settings;
  }

  /** Returns where etcd's WAL is: in --wal-dir, unless it has been moved to the data directory. */
  public static Path walDirectory(Path root, @Nullable Path dedicated) throws IOException {
    Path inside = root.resolve("member/wal");
    return dedicated == null || (WalDirectory.last(dedicated).isEmpty() && Files.exists(inside))
        ? inside
        : dedicated;
  }

  /**
   * Returns whether the directory has etcd data that has not been migrated.
   *
   * @throws EtcdMemberStartException if it has data from both etcd and this store, and either may
   *     be current
   */
  public static boolean isNeeded(Path root, Path wal) throws IOException {
    Path member = root.resolve("member");
    if (!Files.isDirectory(member.resolve("wal")) && !Files.isDirectory(member.resolve("snap"))) {
      return false;
    }
    if (!MemberDbDirectories.exist(member)) {
      return true;
    }
    if (!MigrationMarker.exists(member) || MigrationMarker.isStale(member, wal)) {
      throw MigrationErrors.conflictingData(root, wal, MigrationMarker.exists(member));
    }
    return false;
  }

  /**
   * @param forceNewCluster whether to take the member's whole log and continue without the others
   * @throws EtcdMemberStartException if the directory cannot be migrated; the message says why and
   *     what to do
   */
  public void run(boolean forceNewCluster) throws IOException {
    long startNanos = System.nanoTime();
    StoppedEtcdMember etcdMember = read(forceNewCluster);
    LOG.info("migrating etcd data directory={} entries={}", root, etcdMember.last());
    if (etcdMember.log().isTorn()) {
      LOG.warn(
          "skipping an incomplete write at the end of etcd's log, as etcd does after a power"
              + " failure file={} offset={}",
          etcdMember.logFiles().getLast(),
          etcdMember.log().end());
    }
    Path staging = member.resolve(STAGING_DIRECTORY);
    DurableFiles.deleteTree(staging);
    SnapshotRestorer.Summary restored = restore(etcdMember, staging);
    long revision =
        new EtcdLogReplayer(etcdMember, settings)
            .run(staging, new HeaderIds(etcdMember.clusterId(), etcdMember.id()));
    MemberBootstrap.takeOver(member, etcdMember.clusterId(), etcdMember.id(), etcdMember.members());
    MigrationMarker.of(etcdMember.logFiles().getLast(), etcdMember.log().end()).write(member);
    if (forceNewCluster) {
      ForcedClusterRecovery.markPending(member);
    }
    MemberDbDirectories.add(staging, member);
    LOG.info(
        "migrated etcd data versions={} revision={} seconds={}",
        restored.versions(),
        revision,
        (System.nanoTime() - startNanos) / 1_000_000_000);
  }

  private StoppedEtcdMember read(boolean forceNewCluster) throws IOException {
    try {
      requireStopped();
      return StoppedEtcdMember.read(root, wal, forceNewCluster);
    } catch (IOException e) {
      throw MigrationErrors.damaged(root, String.valueOf(e.getMessage()));
    }
  }

  private SnapshotRestorer.Summary restore(StoppedEtcdMember etcdMember, Path staging)
      throws IOException {
    try {
      return SnapshotRestorer.run(
          etcdMember.database().file(), staging, new SnapshotRestorer.Options(0, false));
    } catch (EtcdMemberStartException | IOException e) {
      DurableFiles.deleteTree(staging);
      throw MigrationErrors.damaged(root, etcdMember.database().file() + ": " + e.getMessage());
    }
  }

  /** etcd locks its WAL files while it runs. */
  private void requireStopped() throws IOException {
    for (Path file : WalDirectory.files(wal)) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
          throw MigrationErrors.etcdRunning(root, file);
        }
      }
    }
  }
}
