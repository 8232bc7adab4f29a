package kontiki.kvstore.server.front;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.health.HealthMonitor.Quorum;
import kontiki.kvstore.server.raft.storage.DiskSpace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the storage quota and keeps the disk from filling up. A write that would not fit is
 * rejected before it is proposed, and the member raises the NOSPACE alarm through raft; every
 * member then rejects such writes until the {@link SpaceAlarm} is disarmed. Usage is measured
 * periodically, and writes admitted since the last measurement count as used. The quota is not
 * enforced while garbage is being reclaimed, and a full disk raises no alarm while a majority can
 * serve without this member. Thread-safe.
 */
public final class SpaceQuota {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceQuota.class);

  /** The default quota, as in etcd. */
  public static final long DEFAULT_BYTES = 2L << 30;

  /** etcd's estimates of the overhead per key and per lease. */
  static final long KEY_OVERHEAD = 256;

  static final long LEASE_OVERHEAD = 64;

  /** How many measurements a write waits for disk space, which take about five seconds. */
  private static final int MAX_WAITS = 25;

  private static final long WAIT_MILLIS = 200;

  /** The free space that RocksDB's usual compactions can need, however large the data is. */
  private static final long MAX_REWRITE_BYTES = 512 << 20;

  private final RaftNode node;
  private final SpaceAlarm alarm;
  private final DeletionSpace deletions;
  private final long quotaBytes;
  private final GarbageReclaimer reclaimer;
  private final AtomicLong quotaRemaining = new AtomicLong(Long.MAX_VALUE);
  private final AtomicLong diskRemaining = new AtomicLong(Long.MAX_VALUE);
  private final AtomicLong measuredRevision = new AtomicLong();
  private volatile boolean isLow;

  /**
   * @param quotaBytes negative for no quota
   */
  public SpaceQuota(
      RaftNode node,
      SpaceAlarm alarm,
      DeletionSpace deletions,
      long quotaBytes,
      GarbageReclaimer reclaimer) {
    this.node = node;
    this.alarm = alarm;
    this.deletions = deletions;
    this.quotaBytes = quotaBytes;
    this.reclaimer = reclaimer;
  }

  /**
   * Proposes the command if there is space for it. The future always completes. As in etcd, while
   * any member's alarm is active the no-space error takes precedence over permission errors.
   */
  public CompletableFuture<Outcome> propose(Command command) {
    long cost = cost(command);
    return deletions.admit(
        command,
        () -> cost == 0 ? node.proposer().propose(command) : propose(command, cost, MAX_WAITS));
  }

  /** Proposes the command as the leader of this term, if there is space for its deletions. */
  public CompletableFuture<Outcome> proposeAsLeader(Command command, long term) {
    return deletions.admit(command, () -> node.proposer().proposeAsLeader(command, term));
  }

  private CompletableFuture<Outcome> propose(Command command, long cost, int waits) {
    if (alarm.isRaisedByAnyMember()) {
      return CompletableFuture.completedFuture(new Outcome.Refused(EtcdError.NO_SPACE));
    }
    if (diskRemaining.getAndAdd(-cost) <= 0) {
      // The next measurement follows a truncation of the log. It finds space or raises the alarm.
      return waits == 0
          ? CompletableFuture.completedFuture(new Outcome.Refused(EtcdError.TIMEOUT))
          : CompletableFuture.runAsync(
                  () -> {}, CompletableFuture.delayedExecutor(WAIT_MILLIS, TimeUnit.MILLISECONDS))
              .thenCompose(_ -> propose(command, cost, waits - 1));
    }
    if (quotaRemaining.addAndGet(-cost) > 0 || reclaimer.start(this::measureAfterReclaim)) {
      return node.proposer().propose(command);
    }
    return alarm.raiseForQuota().thenApply(_ -> new Outcome.Refused(EtcdError.NO_SPACE));
  }

  /** Returns the quota; negative if there is none. */
  long bytes() {
    return quotaBytes;
  }

  /** Returns whether less than 1 GiB is left. */
  public boolean isLow() {
    return isLow;
  }

  /** Measures disk usage, and frees space or raises the alarm if none is left. May block. */
  public void measure() {
    measure(true);
  }

  private void measureAfterReclaim() {
    measure(false);
  }

  private void measure(boolean mayReclaim) {
    // Asked first, because a size from before the end of a run must not raise the alarm.
    boolean isReclaiming = mayReclaim && reclaimer.isRunning();
    MvccStore store = node.store();
    long usedBytes = store.engine().sizeBytes();
    var usage =
        new GarbageReclaimer.Usage(usedBytes, store.engine().sizeInUseBytes(), node.disks().data());
    store
        .engine()
        .rewriteInSmallSteps(
            Math.min(usedBytes, MAX_REWRITE_BYTES) > usage.disk().availableBytes());
    long quotaLeft = quotaBytes < 0 ? Long.MAX_VALUE : quotaBytes - usedBytes;
    if ((reclaimer.isDue(usage, quotaBytes) || quotaLeft <= 0) && mayReclaim) {
      isReclaiming |= reclaimer.start(this::measureAfterReclaim);
    }
    DiskSpace disk = node.disks().fuller();
    if (disk.availableBytes() <= 0) {
      node.truncator().truncateIfDue();
      disk = node.disks().fuller();
    }
    node.health().setDiskFull(disk.availableBytes() <= 0);
    Quorum quorum = node.health().quorumWithFullDisk();
    quotaRemaining.set(quotaLeft);
    diskRemaining.set(quorum == Quorum.WITHOUT_MEMBER ? Long.MAX_VALUE : disk.availableBytes());
    if (quorum == Quorum.WITHOUT_MEMBER) {
      deletions.admitAll();
    } else {
      deletions.measured(disk, usedBytes, store.state().keys());
    }
    isLow = Math.min(quotaLeft, disk.availableBytes()) < 1L << 30;
    long revision = store.state().revision();
    boolean hasNewWrites = revision > measuredRevision.getAndSet(revision);
    boolean isDiskFull = quorum == Quorum.NEEDS_MEMBER;
    if (shouldRaiseAlarm(quotaLeft <= 0 && !isReclaiming, isDiskFull, hasNewWrites)
        && !alarm.isRaised()) {
      LOG.warn(
          "no space: only reads, deletions and compactions are allowed; {} used_bytes={}"
              + " quota_bytes={} disk_free_bytes={}",
          isDiskFull ? "the disk is nearly full" : "the quota is exceeded",
          usedBytes,
          quotaBytes,
          disk.freeBytes());
      if (isDiskFull) {
        alarm.raiseForDisk();
      } else {
        var _ = alarm.raiseForQuota();
      }
    } else {
      // The margin keeps a disk at the threshold from raising and disarming the alarm repeatedly.
      alarm.update(
          quorum == Quorum.WITHOUT_MEMBER || disk.availableBytes() > disk.reservedBytes() / 4);
    }
  }

  /**
   * Returns whether a measurement should raise the alarm. A full disk always does. An exceeded
   * quota does so only on a write, so that a disarmed alarm stays disarmed until then, as in etcd.
   *
   * @param hasNewWrites whether anything was written since the last measurement
   */
  static boolean shouldRaiseAlarm(boolean isOverQuota, boolean isDiskFull, boolean hasNewWrites) {
    return isDiskFull || (isOverQuota && hasNewWrites);
  }

  /** Returns etcd's estimate of the bytes that a command adds, or 0. */
  static long cost(Command command) {
    return switch (command) {
      case Command.Put put -> cost(put.request());
      case Command.Txn txn -> cost(txn.request());
      case Command.LeaseGrant _ -> LEASE_OVERHEAD;
      case Command.As as -> cost(as.command());
      case Command.DeleteRange _,
          Command.Compact _,
          Command.LeaseRevoke _,
          Command.LeaseExpire _,
          Command.Auth _,
          Command.SetAlarm _,
          Command.PublishMember _,
          Command.ChangeMembers _ ->
          0;
    };
  }

  private static long cost(PutRequest put) {
    return KEY_OVERHEAD + put.getKey().size() + put.getValue().size();
  }

  private static long cost(TxnRequest txn) {
    return Math.max(cost(txn.getSuccessList()), cost(txn.getFailureList()));
  }

  private static long cost(List<RequestOp> operations) {
    long sum = 0;
    for (RequestOp operation : operations) {
      if (operation.hasRequestPut()) {
        sum += cost(operation.getRequestPut());
      } else if (operation.hasRequestTxn()) {
        sum += cost(operation.getRequestTxn());
      }
    }
    return sum;
  }
}
