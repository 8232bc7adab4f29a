package kontiki.kvstore.server.raft.read;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.scheduling.TaskScheduler;

/**
 * Implements linearizable reads without log writes (section 6.4 of the Raft dissertation). The
 * leader records its commit index and then asks the other members for their term. If a majority,
 * including the leader, is still in the leader's term, no other leader can have committed anything
 * before the check. Every write acknowledged before the read arrived is then at or below the
 * recorded index. A follower gets such an index from the leader. The read waits until the local
 * member has applied the index. During a membership change, {@link VoterConfiguration} defines the
 * majority.
 *
 * <p>Every round calls {@link Cluster#termOf} again. Ratis's own linearizable reads skip the check
 * for an index that was confirmed earlier, and can therefore be stale.
 *
 * <p>Thread-safe. Concurrent reads share a round.
 */
public final class ReadIndex {
  /** No read index is available: there is no leader, or it could not confirm its leadership. */
  static final long UNCONFIRMED = -1;

  /** The cluster operations that linearizable reads need. Thread-safe. */
  public interface Cluster {
    RaftStatus role();

    /** Returns the voters in the latest configuration in the local log. */
    VoterConfiguration voters();

    long commitIndex();

    /** Fetches a member's current term. The future fails if there is no response. */
    CompletableFuture<Long> termOf(long member);

    /** Fetches the leader's {@link #confirmedIndex}. The future fails if there is no response. */
    CompletableFuture<Long> fetchReadIndex(long leader);
  }

  /**
   * @param round the timeout of one confirmation round
   * @param retryDelay the delay between rounds
   * @param timeout the time after which a read fails
   */
  public record Limits(Duration round, Duration retryDelay, Duration timeout) {}

  private final Cluster cluster;
  private final AppliedIndexTracker applied;
  private final Limits limits;
  private final TaskScheduler scheduler;
  private final Executor retryExecutor;
  private final RequestCoalescer<Long> confirmations;
  private final RequestCoalescer<Long> indexes;
  private final LongAdder slow = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private volatile boolean closed;

  public ReadIndex(
      Cluster cluster, AppliedIndexTracker applied, Limits limits, TaskScheduler scheduler) {
    this.scheduler = scheduler;
    this.cluster = cluster;
    this.applied = applied;
    this.limits = limits;
    this.retryExecutor = scheduler.delayedExecutor(limits.retryDelay());
    this.confirmations = new RequestCoalescer<>(() -> withRoundTimeout(this::confirm));
    this.indexes = new RequestCoalescer<>(() -> withRoundTimeout(this::index));
  }

  /** Completes when every write that any member acknowledged before this call is applied here. */
  public CompletableFuture<Outcome> barrier() {
    return attempt(scheduler.nanoTime() + limits.timeout().toNanos());
  }

  /** Returns whether this member has applied the entry and notified all its listeners. */
  public boolean hasApplied(long index) {
    return applied.hasReached(index);
  }

  /** Returns the number of attempts that did not get a read index. */
  public long slowCount() {
    return slow.sum();
  }

  /** Returns the number of reads that failed because no read index was available. */
  public long failedCount() {
    return failed.sum();
  }

  /** On the leader, returns an index covering all acknowledged writes, or {@link #UNCONFIRMED}. */
  public CompletableFuture<Long> confirmedIndex() {
    return confirmations.join();
  }

  /** Completes with whether a majority still accepts this member as the leader. */
  public CompletableFuture<Boolean> confirmLeadership() {
    return confirmedIndex().thenApply(index -> index != UNCONFIRMED);
  }

  /** Completes when this member has applied the entry. */
  public CompletableFuture<Void> whenApplied(long index) {
    return applied.reaches(index);
  }

  /** Fails the reads that are still waiting for a leader. */
  public void close() {
    closed = true;
  }

  private CompletableFuture<Outcome> attempt(long deadlineNanos) {
    return indexes
        .join()
        .thenCompose(index -> {
          if (index != UNCONFIRMED) {
            return awaitApplied(index, deadlineNanos);
          }
          slow.increment();
          if (closed) {
            return rejected(EtcdError.STOPPED);
          }
          if (scheduler.nanoTime() - deadlineNanos > 0) {
            failed.increment();
            return rejected(EtcdError.TIMEOUT);
          }
          return CompletableFuture.runAsync(() -> {}, retryExecutor)
              .thenCompose(_ -> attempt(deadlineNanos));
        });
  }

  private CompletableFuture<Outcome> awaitApplied(long index, long deadlineNanos) {
    CompletableFuture<Void> reached = applied.reaches(index);
    CompletableFuture<Outcome> outcome = reached.thenApply(_ -> Outcome.Unanswered.UNANSWERED);
    return outcome.isDone()
        ? outcome
        : scheduler.completeOnTimeout(
            outcome, new Outcome.Refused(EtcdError.TIMEOUT), deadlineNanos - scheduler.nanoTime());
  }

  private static CompletableFuture<Outcome> rejected(EtcdError error) {
    return CompletableFuture.completedFuture(new Outcome.Refused(error));
  }

  private CompletableFuture<Long> withRoundTimeout(Supplier<CompletableFuture<Long>> round) {
    CompletableFuture<Long> response = round.get();
    return response.isDone()
        ? response
        : scheduler.completeOnTimeout(response, UNCONFIRMED, limits.round().toNanos());
  }

  private CompletableFuture<Long> index() {
    RaftStatus role = cluster.role();
    if (role.isLeader()) {
      return confirmedIndex();
    }
    if (!role.hasLeader() || role.leader() == role.self()) {
      return CompletableFuture.completedFuture(UNCONFIRMED);
    }
    return cluster
        .fetchReadIndex(role.leader())
        .handle((index, failure) -> failure == null ? index : UNCONFIRMED);
  }

  private CompletableFuture<Long> confirm() {
    RaftStatus role = cluster.role();
    if (!role.isLeader()) {
      return CompletableFuture.completedFuture(UNCONFIRMED);
    }
    long index = cluster.commitIndex();
    // The order matters: index, configuration, then term requests. See
    // docs/decisions/0006-membership.md.
    Confirmation confirmation = new Confirmation(role, index, cluster.voters());
    confirmation.start();
    return confirmation.result;
  }

  /** One round of term requests to all voters. Responses may arrive on any thread. */
  private final class Confirmation {
    private final RaftStatus role;
    private final long index;
    private final VoterConfiguration voters;
    private final Set<Long> agreed = new HashSet<>();
    private final CompletableFuture<Long> result = new CompletableFuture<>();
    private int pending;

    Confirmation(RaftStatus role, long index, VoterConfiguration voters) {
      this.role = role;
      this.index = index;
      this.voters = voters;
    }

    void start() {
      Set<Long> others = voters.all();
      others.remove(role.self());
      pending = others.size() + 1;
      onResponse(role.self(), true);
      for (long member : others) {
        var _ =
            cluster
                .termOf(member)
                .whenComplete(
                    (term, failure) -> onResponse(member, failure == null && term == role.term()));
      }
    }

    private void onResponse(long member, boolean sameTerm) {
      boolean quorum;
      boolean last;
      synchronized (this) {
        if (sameTerm) {
          agreed.add(member);
        }
        pending--;
        last = pending == 0;
        quorum = voters.isQuorum(agreed);
      }
      if (quorum && cluster.role().term() == role.term()) {
        result.complete(index);
      } else if (last) {
        result.complete(UNCONFIRMED);
      }
    }
  }
}
