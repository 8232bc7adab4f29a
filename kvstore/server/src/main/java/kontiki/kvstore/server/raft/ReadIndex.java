package kontiki.kvstore.server.raft;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.Outcome;

/**
 * Implements linearizable reads without log writes (section 6.4 of the Raft dissertation). The
 * leader records its commit index and then asks the other members for their term. If a majority,
 * including the leader, is still in the leader's term, no other leader can have committed anything
 * before the check. Every write acknowledged before the read arrived is then at or below the
 * recorded index. A follower gets such an index from the leader. The read waits until the local
 * member has applied the index. During a membership change, {@link Voters} defines the majority.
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
  interface Cluster {
    Role role();

    /** Returns the voters in the latest configuration in the local log. */
    Voters voters();

    long commitIndex();

    /** Fetches a member's current term. The future fails if there is no response. */
    CompletableFuture<Long> termOf(long member);

    /** Fetches {@link #confirmed} from the leader. The future fails if there is no response. */
    CompletableFuture<Long> askLeader(long leader);
  }

  /**
   * @param round the timeout of one confirmation round
   * @param retryDelay the delay between rounds
   * @param timeout the time after which a read fails
   */
  public record Limits(Duration round, Duration retryDelay, Duration timeout) {}

  private final Cluster cluster;
  private final AppliedIndex applied;
  private final Limits limits;
  private final Executor later;
  private final Rounds<Long> confirmations;
  private final Rounds<Long> indexes;
  private final LongAdder slow = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private volatile boolean closed;

  ReadIndex(Cluster cluster, AppliedIndex applied, Limits limits) {
    this.cluster = cluster;
    this.applied = applied;
    this.limits = limits;
    this.later =
        CompletableFuture.delayedExecutor(limits.retryDelay().toMillis(), TimeUnit.MILLISECONDS);
    this.confirmations = new Rounds<>(() -> inTime(this::confirm));
    this.indexes = new Rounds<>(() -> inTime(this::index));
  }

  /**
   * Completes when this member has applied every write that any member acknowledged before this
   * call.
   */
  public CompletableFuture<Outcome> barrier() {
    return attempt(System.nanoTime() + limits.timeout().toNanos());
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

  /**
   * Returns, on the leader, an index that covers all acknowledged writes, or {@link #UNCONFIRMED}.
   */
  CompletableFuture<Long> confirmed() {
    return confirmations.join();
  }

  /** Fails the reads that are still waiting for a leader. */
  void close() {
    closed = true;
  }

  private CompletableFuture<Outcome> attempt(long deadlineNanos) {
    return indexes
        .join()
        .thenCompose(index -> {
          if (index != UNCONFIRMED) {
            return appliedHere(index, deadlineNanos);
          }
          slow.increment();
          if (closed) {
            return refused(EtcdError.STOPPED);
          }
          if (System.nanoTime() - deadlineNanos > 0) {
            failed.increment();
            return refused(EtcdError.TIMEOUT);
          }
          return CompletableFuture.runAsync(() -> {}, later)
              .thenCompose(_ -> attempt(deadlineNanos));
        });
  }

  private CompletableFuture<Outcome> appliedHere(long index, long deadlineNanos) {
    CompletableFuture<Void> reached = applied.reaches(index);
    CompletableFuture<Outcome> outcome = reached.thenApply(_ -> Outcome.Unanswered.UNANSWERED);
    return outcome.isDone()
        ? outcome
        : outcome.completeOnTimeout(
            new Outcome.Refused(EtcdError.TIMEOUT),
            deadlineNanos - System.nanoTime(),
            TimeUnit.NANOSECONDS);
  }

  private static CompletableFuture<Outcome> refused(EtcdError error) {
    return CompletableFuture.completedFuture(new Outcome.Refused(error));
  }

  private CompletableFuture<Long> inTime(Supplier<CompletableFuture<Long>> round) {
    CompletableFuture<Long> answer = round.get();
    return answer.isDone()
        ? answer
        : answer.completeOnTimeout(UNCONFIRMED, limits.round().toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<Long> index() {
    Role role = cluster.role();
    if (role.leads()) {
      return confirmed();
    }
    if (!role.hasLeader() || role.leader() == role.self()) {
      return CompletableFuture.completedFuture(UNCONFIRMED);
    }
    return cluster
        .askLeader(role.leader())
        .handle((index, failure) -> failure == null ? index : UNCONFIRMED);
  }

  private CompletableFuture<Long> confirm() {
    Role role = cluster.role();
    if (!role.leads()) {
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
    private final Role role;
    private final long index;
    private final Voters voters;
    private final Set<Long> agreed = new HashSet<>();
    private final CompletableFuture<Long> result = new CompletableFuture<>();
    private int silent;

    Confirmation(Role role, long index, Voters voters) {
      this.role = role;
      this.index = index;
      this.voters = voters;
    }

    void start() {
      Set<Long> others = voters.all();
      others.remove(role.self());
      silent = others.size() + 1;
      answered(role.self(), true);
      for (long member : others) {
        var unused =
            cluster
                .termOf(member)
                .whenComplete(
                    (term, failure) -> answered(member, failure == null && term == role.term()));
      }
    }

    private void answered(long member, boolean sameTerm) {
      boolean quorum;
      boolean last;
      synchronized (this) {
        if (sameTerm) {
          agreed.add(member);
        }
        silent--;
        last = silent == 0;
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
