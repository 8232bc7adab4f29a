package kontiki.kvstore.server.raft;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election right after the election timeout. Ratis looks at the time of the leader's last
 * message only once in 1 to 1.5 timeouts, so it can take three timeouts to notice a leader that has
 * lost power. As in Ratis, a majority must first grant a pre-vote, so a partitioned member or one
 * with a shorter log disturbs no other. Runs on one thread; {@link #close} is thread-safe.
 */
final class LeaderTimeoutDetector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderTimeoutDetector.class);

  /** Members take turns at this fraction of the election timeout, so that votes are not split. */
  private static final int TURNS_PER_TIMEOUT = 25;

  /** The cluster operations that the detector needs. */
  interface Cluster {
    RaftStatus role();

    /** Returns the other voting members. */
    Collection<Long> others();

    /** Returns the time since this follower's last append or vote, or zero in any other role. */
    Duration sinceLastContact();

    /** Returns whether the member has just started. */
    boolean isCold(long member);

    /** Completes with whether the member would vote for this one. */
    CompletableFuture<Boolean> preVote(long member, long term);

    /** Starts an election to replace the leader, unless the term is over. */
    void campaign(long leader, long term);
  }

  private final Cluster cluster;
  private final Duration timeout;
  private final Duration turn;
  private final CountDownLatch closed = new CountDownLatch(1);

  LeaderTimeoutDetector(Cluster cluster, Duration electionTimeout) {
    this.cluster = cluster;
    this.timeout = electionTimeout;
    this.turn = electionTimeout.dividedBy(TURNS_PER_TIMEOUT);
  }

  /** Blocks until the detector is closed. */
  void run() {
    Duration wait = timeout;
    try {
      while (true) {
        long dueNanos = System.nanoTime() + wait.toNanos();
        if (closed.await(wait.toNanos(), TimeUnit.NANOSECONDS)) {
          return;
        }
        // After a pause of this process, the leader's messages may not have been read yet.
        boolean wasPaused = System.nanoTime() - dueNanos > turn.toNanos();
        wait = wasPaused ? turn.multipliedBy(2) : poll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Campaigns if it is this member's turn, and returns the time until the next call. */
  Duration poll() {
    RaftStatus role = cluster.role();
    Duration elapsed = cluster.sinceLastContact();
    if (elapsed.isZero() || !role.hasLeader()) {
      return timeout;
    }
    Duration remaining = timeout.plus(turn.multipliedBy(1 + turnsBefore(role))).minus(elapsed);
    if (remaining.isPositive()) {
      return remaining;
    }
    if (!winsPreVote(role) || cluster.sinceLastContact().compareTo(timeout) < 0) {
      return turn.dividedBy(2);
    }
    LOG.info(
        "event=leader-timeout leader={} term={}", Long.toHexString(role.leader()), role.term());
    cluster.campaign(role.leader(), role.term());
    return timeout;
  }

  /** Members go by ID, and those that have just started go last. */
  private long turnsBefore(RaftStatus role) {
    Collection<Long> others = cluster.others();
    long ahead = others.stream().filter(id -> id != role.leader() && id < role.self()).count();
    return cluster.isCold(role.self()) ? ahead + others.size() : ahead;
  }

  private boolean winsPreVote(RaftStatus role) {
    return QuorumPoll.agrees(
            cluster.others(),
            other ->
                other == role.leader()
                    ? CompletableFuture.completedFuture(false)
                    : cluster.preVote(other, role.term()))
        .completeOnTimeout(false, timeout.toNanos() / 2, TimeUnit.NANOSECONDS)
        .join();
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
