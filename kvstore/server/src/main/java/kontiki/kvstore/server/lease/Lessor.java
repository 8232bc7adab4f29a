package kontiki.kvstore.server.lease;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.LeaseTable;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.raft.read.ReadIndex;
import kontiki.kvstore.server.scheduling.PollDriver;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Tracks lease expiry while this member is the leader, and proposes the revocation of expired
 * leases. A new leader restarts every lease with its last checkpoint or else its full TTL, so a
 * leader change can extend a lease but never shorten it. Thread-safe; a driver checks for expiry.
 */
public final class Lessor implements AutoCloseable {
  /** The result of a query that another member must serve. */
  public static final long NOT_LEADER = -2;

  /** The maximum number of revocations proposed at once. */
  static final int REVOKE_BATCH = 500;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A checkpoint is due after half of the remaining time, within these limits. */
  private static final long MIN_CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long MAX_CHECKPOINT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

  /** Proposes a command, only in the given leader term. */
  @FunctionalInterface
  public interface LeaderProposer {
    CompletableFuture<Outcome> propose(Command command, long term);
  }

  /** Proposes the revocation of a lease, only in the given leader term. */
  @FunctionalInterface
  public interface Revoker {
    /** The future completes once the revocation is applied, or can no longer be. */
    CompletableFuture<?> revoke(long lease, long term);
  }

  private final TaskScheduler scheduler;
  private final Revoker revoker;
  private final LeaderProposer proposer;
  private final boolean writesCheckpoints;
  private final LeaseCheckpointer checkpointer;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Long, LeaseTimer> timers = new HashMap<>();
  private final PriorityQueue<ExpiryCheck> expiryChecks = new PriorityQueue<>();
  private final LongAdder renewed = new LongAdder();
  private final PollDriver driver;
  private long term;
  private boolean leading;

  /**
   * @param writesCheckpoints if false, the checkpoints of earlier leaders are still used and
   *     removed
   */
  public Lessor(
      TaskScheduler scheduler,
      Revoker revoker,
      LeaderProposer proposer,
      boolean writesCheckpoints) {
    this.proposer = proposer;
    this.writesCheckpoints = writesCheckpoints;
    this.scheduler = scheduler;
    this.revoker = revoker;
    this.driver = scheduler.newDriver("lessor", this::poll);
    this.checkpointer = new LeaseCheckpointer(driver::wake);
  }

  /** The expiry time of a lease. Renewal updates it in place. */
  private static final class LeaseTimer {
    private final long id;
    private final long ttlSeconds;
    private long expiresAt;
    private long checkpointAt;
    // Null while the lease has a checkpoint, or may get one.
    private @Nullable CompletableFuture<Boolean> checkpointRemoved = DONE;
    private boolean revoking;
    // Confined to the driver.
    private @Nullable CompletableFuture<?> revocation;

    LeaseTimer(long id, long ttlSeconds) {
      this.id = id;
      this.ttlSeconds = ttlSeconds;
    }
  }

  /**
   * A scheduled check for expiry or a checkpoint. The lease may have been renewed by the time it is
   * due.
   */
  private record ExpiryCheck(long at, LeaseTimer timer) implements Comparable<ExpiryCheck> {
    @Override
    public int compareTo(ExpiryCheck other) {
      return Long.signum(at - other.at);
    }
  }

  public void start() {
    driver.start();
  }

  /**
   * Called when this member becomes the leader. Restarts all leases.
   *
   * @param checkpoints the remaining seconds of those leases that do not get their full TTL
   */
  public void promote(long newTerm, List<LeaseTable.Lease> leases, Map<Long, Long> checkpoints) {
    lock.lock();
    try {
      leading = true;
      term = newTerm;
      timers.clear();
      expiryChecks.clear();
      checkpointer.dropWaiting();
      for (LeaseTable.Lease lease : leases) {
        startTimer(lease.id(), lease.ttlSeconds(), checkpoints.get(lease.id()));
      }
    } finally {
      lock.unlock();
    }
  }

  public void demote() {
    lock.lock();
    try {
      leading = false;
      checkpointer.dropWaiting();
      timers.clear();
      expiryChecks.clear();
    } finally {
      lock.unlock();
    }
  }

  /** Called on the apply thread. */
  public void applied(List<Applied.LeaseChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    lock.lock();
    try {
      if (!leading) {
        return;
      }
      for (Applied.LeaseChange change : changes) {
        switch (change) {
          case Applied.LeaseChange.Granted granted ->
              startTimer(granted.id(), granted.ttlSeconds(), null);
          case Applied.LeaseChange.Revoked revoked -> timers.remove(revoked.id());
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Renews the lease. Returns its TTL in seconds, or 0 if it is unknown or has expired. The renewal
   * may be acknowledged once {@link #checkpointRemoved} confirms it.
   */
  public long renew(long lease) {
    lock.lock();
    try {
      LeaseTimer timer = timers.get(lease);
      long now = scheduler.nanoTime();
      if (timer == null || timer.revoking || timer.expiresAt - now <= 0) {
        return 0;
      }
      timer.expiresAt = now + TimeUnit.SECONDS.toNanos(timer.ttlSeconds);
      planCheckpoint(timer, now);
      if (timer.checkpointRemoved == null || !timer.checkpointRemoved.getNow(true)) {
        timer.checkpointRemoved = checkpointer.add(lease, 0);
      }
      renewed.increment();
      return timer.ttlSeconds;
    } finally {
      lock.unlock();
    }
  }

  /** Completes with whether the next leader cannot find a checkpoint from before the renewal. */
  public CompletableFuture<Boolean> checkpointRemoved(long lease) {
    lock.lock();
    try {
      LeaseTimer timer = timers.get(lease);
      return timer == null || timer.checkpointRemoved == null
          ? CompletableFuture.completedFuture(false)
          : timer.checkpointRemoved;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of lease renewals. */
  public long renewedCount() {
    return renewed.sum();
  }

  /** Returns the lease's remaining time (at least 0), or -1 if it is unknown. */
  public long remainingMillis(long lease) {
    lock.lock();
    try {
      LeaseTimer timer = timers.get(lease);
      if (timer == null) {
        return -1;
      }
      return Math.max(0, TimeUnit.NANOSECONDS.toMillis(timer.expiresAt - scheduler.nanoTime()));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Like {@link #queryAsLeader} with {@link #renew}. As in etcd, the renewal of a running lease
   * does not wait for earlier entries to be applied, because the lease could expire behind a slow
   * one.
   */
  public CompletableFuture<Long> renewAsLeader(
      Supplier<RaftStatus> role, ReadIndex reads, long lease) {
    RaftStatus before = role.get();
    return reads
        .confirmLeadership()
        .thenCompose(isConfirmed -> {
          long ttl =
              isConfirmed && role.get().equals(before) ? queryIfLeading(() -> renew(lease)) : 0;
          return ttl > 0
              ? CompletableFuture.completedFuture(ttl)
              : queryAsLeader(role, reads, () -> renew(lease));
        });
  }

  /**
   * Runs {@link #renew} or {@link #remainingMillis} for a client, or completes with {@link
   * #NOT_LEADER}. The timers are valid only on the leader, which may have been deposed without
   * noticing, so a quorum must confirm first. The same barrier makes recent grants through other
   * members visible. The future fails with a {@link RefusedException} if the barrier does.
   */
  public CompletableFuture<Long> queryAsLeader(
      Supplier<RaftStatus> role, ReadIndex reads, LongSupplier query) {
    RaftStatus before = role.get();
    if (!before.isLeader()) {
      return CompletableFuture.completedFuture(NOT_LEADER);
    }
    return reads
        .barrier()
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Refused refused) {
            throw new RefusedException(refused.error());
          }
          return role.get().equals(before) ? queryIfLeading(query) : NOT_LEADER;
        });
  }

  /** Holds the lock throughout, because a demotion would make every lease look expired. */
  private long queryIfLeading(LongSupplier query) {
    lock.lock();
    try {
      return leading ? query.getAsLong() : NOT_LEADER;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    demote();
    driver.stop();
  }

  private void startTimer(long lease, long ttlSeconds, @Nullable Long checkpoint) {
    LeaseTimer timer = new LeaseTimer(lease, ttlSeconds);
    long now = scheduler.nanoTime();
    timer.expiresAt = now + TimeUnit.SECONDS.toNanos(checkpoint == null ? ttlSeconds : checkpoint);
    planCheckpoint(timer, now);
    if (checkpoint != null) {
      timer.checkpointRemoved = null;
    } else if (checkpointer.isPending(lease)) {
      // That checkpoint belongs to a revoked lease with the same ID.
      timer.checkpointRemoved = checkpointer.add(lease, 0);
    }
    timers.put(lease, timer);
    ExpiryCheck first = expiryChecks.peek();
    expiryChecks.add(new ExpiryCheck(timer.checkpointAt, timer));
    if (first == null || timer.checkpointAt - first.at < 0) {
      driver.wake();
    }
  }

  /** If no checkpoint is due before the expiry, sets its time to the expiry. */
  private void planCheckpoint(LeaseTimer timer, long now) {
    long remaining = timer.expiresAt - now;
    long delay = Math.clamp(remaining / 2, MIN_CHECKPOINT_NANOS, MAX_CHECKPOINT_NANOS);
    timer.checkpointAt = now + (writesCheckpoints ? Math.min(delay, remaining) : remaining);
  }

  private long poll() {
    List<LeaseTimer> expired;
    long inTerm;
    ExpiryCheck next;
    Runnable checkpoint;
    lock.lock();
    try {
      expired = takeExpired();
      inTerm = term;
      next = expiryChecks.peek();
      checkpoint = checkpointer.proposeNext(command -> proposer.propose(command, inTerm));
    } finally {
      lock.unlock();
    }
    if (checkpoint != null) {
      checkpoint.run();
    }
    expired.forEach(timer -> timer.revocation = revoker.revoke(timer.id, inTerm));
    return next == null ? PollDriver.UNTIL_WOKEN : next.at - scheduler.nanoTime();
  }

  private List<LeaseTimer> takeExpired() {
    List<LeaseTimer> expired = new ArrayList<>();
    long now = scheduler.nanoTime();
    while (expired.size() < REVOKE_BATCH) {
      ExpiryCheck first = expiryChecks.peek();
      if (first == null || first.at - now > 0) {
        break;
      }
      expiryChecks.remove();
      LeaseTimer timer = first.timer;
      if (!timer.equals(timers.get(timer.id))) {
        // The lease was revoked. A new lease with its ID has its own check.
        continue;
      }
      if (timer.expiresAt - now > 0) {
        if (timer.checkpointAt - now <= 0) {
          timer.checkpointRemoved = null;
          var _ = checkpointer.add(timer.id, Math.ceilDiv(timer.expiresAt - now, 1_000_000_000));
          planCheckpoint(timer, now);
        }
        expiryChecks.add(new ExpiryCheck(timer.checkpointAt, timer));
      } else {
        // Check again later in case the revocation is rejected.
        timer.revoking = true;
        expiryChecks.add(new ExpiryCheck(now + RETRY_NANOS, timer));
        // A second revocation in the log could remove a new lease with the same ID.
        if (timer.revocation == null || timer.revocation.isDone()) {
          expired.add(timer);
        }
      }
    }
    return expired;
  }
}
