package kontiki.kvstore.server.front;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.raft.RaftNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the storage quota and keeps the disk from filling up. A write that would not fit is
 * rejected before it is proposed, and the member raises the NOSPACE alarm through raft; every
 * member then rejects such writes until the alarm is disarmed. Usage is measured periodically, and
 * writes admitted since the last measurement count as used. Thread-safe.
 */
public final class SpaceQuota {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceQuota.class);

  /** The default quota, as in etcd. */
  public static final long DEFAULT_BYTES = 2L << 30;

  /** etcd's estimates of the overhead per key and per lease. */
  static final long KEY_OVERHEAD = 256;

  static final long LEASE_OVERHEAD = 64;

  /** Disk space reserved for the raft log and compactions; at most an eighth of the disk. */
  static final long RESERVED_BYTES = 64 << 20;

  /**
   * A measurement of disk usage.
   *
   * @param usedBytes used by the storage engine, on disk and in write buffers
   * @param freeBytes free on its file system
   * @param diskBytes the size of that file system
   */
  public record DiskUsage(long usedBytes, long freeBytes, long diskBytes) {
    private long reservedBytes() {
      return Math.min(RESERVED_BYTES, diskBytes / 8);
    }
  }

  private final RaftNode node;
  private final AlarmMember alarm;
  private final long quotaBytes;
  private final Supplier<DiskUsage> measurement;
  private final AtomicLong remaining = new AtomicLong(Long.MAX_VALUE);
  private long measuredRevision;

  /**
   * @param quotaBytes negative for no quota
   */
  public SpaceQuota(
      RaftNode node, long memberId, long quotaBytes, Supplier<DiskUsage> measurement) {
    this.node = node;
    this.alarm = AlarmMember.newBuilder().setMemberID(memberId).setAlarm(AlarmType.NOSPACE).build();
    this.quotaBytes = quotaBytes;
    this.measurement = measurement;
  }

  /**
   * Proposes the command if there is space for it. The future always completes. As in etcd, while
   * any member's alarm is active the no-space error takes precedence over permission errors.
   */
  public CompletableFuture<Outcome> propose(Command command) {
    long cost = cost(command);
    if (cost == 0) {
      return node.proposer().propose(command);
    }
    if (isRaised(other -> other.getAlarm() == AlarmType.NOSPACE)) {
      return CompletableFuture.completedFuture(new Outcome.Refused(EtcdError.NO_SPACE));
    }
    if (remaining.addAndGet(-cost) > 0) {
      return node.proposer().propose(command);
    }
    return raiseAlarm().thenApply(_ -> new Outcome.Refused(EtcdError.NO_SPACE));
  }

  /** Returns the quota; negative if there is none. */
  long bytes() {
    return quotaBytes;
  }

  /** Returns whether less than 1 GiB is left. */
  public boolean isLow() {
    return remaining.get() < 1L << 30;
  }

  /** Measures disk usage and raises the alarm if no space is left. Called by one thread. */
  public void measure() {
    DiskUsage space = measurement.get();
    long quotaRemaining = quotaBytes < 0 ? Long.MAX_VALUE : quotaBytes - space.usedBytes;
    long diskRemaining = space.freeBytes - space.reservedBytes();
    node.health().setDiskFull(diskRemaining <= 0);
    remaining.set(Math.min(quotaRemaining, diskRemaining));
    long revision = node.store().state().revision();
    boolean hasNewWrites = revision > measuredRevision;
    measuredRevision = revision;
    if (shouldRaiseAlarm(quotaRemaining, diskRemaining, hasNewWrites) && !isRaised(alarm::equals)) {
      LOG.warn(
          "no space: only reads, deletions and compactions are allowed; {} used_bytes={}"
              + " quota_bytes={} disk_free_bytes={}",
          diskRemaining <= 0 ? "the disk is nearly full" : "the quota is exceeded",
          space.usedBytes,
          quotaBytes,
          space.freeBytes);
      var _ = raiseAlarm();
    }
  }

  /**
   * Returns whether a measurement should raise the alarm. A full disk always does. An exceeded
   * quota does so only on a write, so that a disarmed alarm stays disarmed until then, as in etcd.
   *
   * @param hasNewWrites whether anything was written since the last measurement
   */
  static boolean shouldRaiseAlarm(long quotaRemaining, long diskRemaining, boolean hasNewWrites) {
    return diskRemaining <= 0 || (quotaRemaining <= 0 && hasNewWrites);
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

  private CompletableFuture<Outcome> raiseAlarm() {
    return isRaised(alarm::equals)
        ? CompletableFuture.completedFuture(Outcome.Unanswered.UNANSWERED)
        : node.proposer().propose(new Command.SetAlarm(alarm, true));
  }

  private boolean isRaised(Predicate<AlarmMember> filter) {
    try (StoreView view = node.store().view()) {
      return view.alarms().stream().anyMatch(filter);
    }
  }
}
