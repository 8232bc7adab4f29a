package kontiki.kvstore.server.raft;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;
import kontiki.kvstore.server.raft.storage.DiskSpace;
import kontiki.kvstore.server.raft.storage.RaftLogSizes;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log within its limits in entries and bytes, by flushing RocksDB and deleting the oldest
 * files. See docs/decisions/0064-disk-limits.md. Thread-safe; all methods block on the disk.
 */
public final class RaftLogTruncator {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogTruncator.class);

  private static final long MAX_RETAINED_BYTES = 256 << 20;

  /** For a follower that fetches a snapshot, the log may grow to this plus four times the data. */
  private static final long MIN_HELD_BYTES = 1L << 30;

  /** While space is low, it may still grow by a few files. */
  private static final long HELD_BYTES_WHEN_LOW = 16 << 20;

  /** A follower that is at most this many entries behind counts as caught up. */
  private static final long MAX_CAUGHT_UP_LAG = 100;

  /** The thread that deletes the files cannot write entries meanwhile. */
  private static final int MAX_FILES_AT_ONCE = 64;

  /** Ratis never completes a deletion that the installation of a snapshot has replaced. */
  private static final long DELETION_TIMEOUT_SECONDS = 5;

  private static final long BYTES_BETWEEN_LISTINGS = 1 << 20;

  private final RaftNode node;
  private final StoreStateMachine stateMachine;
  private final Supplier<RaftLog> log;
  private final Path directory;
  private final RaftSettings settings;
  private final ReentrantLock lock = new ReentrantLock();
  private RaftLogSizes sizes = new RaftLogSizes(List.of());
  private long listedAtBytes;
  private long listedFirstIndex = Long.MIN_VALUE;

  /**
   * @param directory the directory of the log's files
   */
  RaftLogTruncator(
      RaftNode node,
      StoreStateMachine stateMachine,
      Supplier<RaftLog> log,
      Path directory,
      RaftSettings settings) {
    this.node = node;
    this.stateMachine = stateMachine;
    this.log = log;
    this.directory = directory;
    this.settings = settings;
  }

  /** Truncates the log if it has reached a limit. Called periodically. */
  public void truncateIfDue() {
    run(false);
  }

  /** Truncates the log to what is retained for slow followers, unless one fetches a snapshot. */
  public void truncate() {
    run(true);
  }

  private void run(boolean isForced) {
    lock.lock();
    try {
      listFilesIfChanged();
      DiskSpace disk = node.disks().log();
      long retainedBytes =
          disk.isLow()
              ? disk.reservedBytes() / 8
              : Math.min(MAX_RETAINED_BYTES, disk.totalBytes() / 16);
      long applied = node.store().state().appliedIndex();
      if (isHeldByFollower(applied, retainedBytes)) {
        return;
      }
      // Only applied entries can go, and only whole files.
      boolean isTooLarge =
          sizes.indexToFit(2 * retainedBytes) != RaftLogSizes.NONE
              && applied >= sizes.endOfOldest(1);
      if (isForced
          || isTooLarge
          || applied - stateMachine.snapshotIndex() >= settings.flushEntries()) {
        flushAndDelete(retainedBytes);
      }
    } finally {
      lock.unlock();
    }
  }

  private void listFilesIfChanged() {
    long written = stateMachine.logBytes().bytes();
    long first = log.get().getStartIndex();
    if (first != listedFirstIndex || written - listedAtBytes >= BYTES_BETWEEN_LISTINGS) {
      sizes = RaftLogSizes.read(directory, first);
      listedAtBytes = written;
      listedFirstIndex = first;
    }
  }

  private boolean isHeldByFollower(long applied, long retainedBytes) {
    long caughtUpIndex =
        Math.max(
            applied - Math.max(settings.retainedEntries(), MAX_CAUGHT_UP_LAG),
            Math.min(applied, sizes.indexToFit(retainedBytes / 2)));
    if (!node.needsLog(caughtUpIndex)) {
      return false;
    }
    long maxBytes =
        node.disks().fuller().isLow()
            ? HELD_BYTES_WHEN_LOW
            : MIN_HELD_BYTES + 4 * node.store().engine().sizeBytes();
    if (sizes.bytes() <= maxBytes) {
      return true;
    }
    LOG.warn(
        "cannot keep the raft log for a member that is fetching a snapshot, so it must start over"
            + " log_bytes={} limit_bytes={}",
        sizes.bytes(),
        maxBytes);
    node.abandonFetches();
    return false;
  }

  private void flushAndDelete(long retainedBytes) {
    long startNanos = System.nanoTime();
    var _ = stateMachine.flush();
    node.snapshotMetrics().recordFlush(System.nanoTime() - startNanos);
    long flushed = stateMachine.takeSnapshot();
    RaftLog raftLog = log.get();
    long unwanted =
        Math.max(
            raftLog.getNextIndex() - 1 - settings.retainedEntries(),
            sizes.indexToFit(retainedBytes));
    long index = Math.min(Math.min(flushed, unwanted), sizes.endOfOldest(MAX_FILES_AT_ONCE));
    LOG.debug("truncating the raft log flushed={} index={}", flushed, index);
    var deleted = raftLog.purge(index);
    if (raftLog.getStartIndex() > listedFirstIndex) {
      Failpoints.hit(Failpoint.RAFT_AFTER_PURGE);
    }
    var _ =
        deleted.copy().completeOnTimeout(index, DELETION_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }
}
