package kontiki.kvstore.server.raft;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election when the leader's process has exited, without waiting for the election
 * timeout. The kernel closes the connections of an exiting process, and a follower then checks
 * whether the leader's address still accepts connections. Once it refuses a majority of the
 * members, they campaign one after another, in case the first one's log is too short to win.
 *
 * <p>This changes only when a member campaigns, never who can win: Raft still decides the votes. A
 * leader that is frozen, partitioned or powered off refuses no connections, and is detected by the
 * election timeout.
 *
 * <p>Thread-safe.
 */
final class LeaderLoss implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLoss.class);

  /** The cluster operations that the detector needs. Thread-safe. */
  interface Cluster {
    Role role();

    /** Returns the other voting members. */
    Collection<Long> others();

    /**
     * Returns whether a connection to the member's address is refused or closed immediately. Blocks
     * briefly.
     */
    boolean refused(long member);

    /** Runs the same check on another member. The future fails if there is no response. */
    CompletableFuture<Boolean> refusedFrom(long other, long member);

    /** Starts an election to replace the leader, unless the term is over. */
    void stand(long leader, long term);
  }

  /**
   * @param look the delay between probes of an address; a process does not close all its sockets at
   *     once
   * @param looks the number of probes before the leader is considered alive
   * @param answer how long to wait for the other members' probe results
   * @param turn the delay between one member's election and the next member's
   * @param rounds the number of election rounds before falling back to the election timeout
   */
  record Limits(Duration look, int looks, Duration answer, Duration turn, int rounds) {
    static final Limits DEFAULT =
        new Limits(Duration.ofMillis(20), 10, Duration.ofMillis(500), Duration.ofMillis(200), 3);
  }

  private final Cluster cluster;
  private final Limits limits;
  private final Executor background;
  private final AtomicInteger closings = new AtomicInteger();
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * @param background runs the blocking probes, one task at a time
   */
  LeaderLoss(Cluster cluster, Limits limits, Executor background) {
    this.cluster = cluster;
    this.limits = limits;
    this.background = background;
  }

  /** Called when an incoming peer connection has closed. */
  void connectionClosed() {
    if (closings.getAndIncrement() == 0) {
      background.execute(this::lookUntilQuiet);
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }

  private void lookUntilQuiet() {
    int seen;
    do {
      seen = closings.get();
      try {
        look();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return;
      }
    } while (!closings.compareAndSet(seen, 0));
  }

  private void look() throws InterruptedException {
    Role before = cluster.role();
    if (!before.hasLeader() || before.leader() == before.self()) {
      return;
    }
    for (int look = 0; look < limits.looks; look++) {
      if (cluster.refused(before.leader()) && majorityIsRefused(before.leader())) {
        LOG.info("event=leader-gone leader={} term={}", before.leader(), before.term());
        replace(before);
        return;
      }
      if (endedWithin(limits.look)) {
        return;
      }
    }
  }

  /**
   * Polls the other members after this member's connection was refused. The leader always counts as
   * a no.
   */
  private boolean majorityIsRefused(long leader) throws InterruptedException {
    CompletableFuture<Boolean> agreed =
        Majority.agrees(
            cluster.others(),
            other ->
                other == leader
                    ? CompletableFuture.completedFuture(false)
                    : cluster.refusedFrom(other, leader));
    try {
      return agreed.completeOnTimeout(false, limits.answer.toMillis(), TimeUnit.MILLISECONDS).get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private void replace(Role before) throws InterruptedException {
    List<Long> left =
        cluster.others().stream().filter(member -> member != before.leader()).sorted().toList();
    long ahead = left.stream().filter(member -> member < before.self()).count();
    Duration wait = limits.turn.multipliedBy(ahead);
    for (int round = 0; round < limits.rounds; round++) {
      if (endedWithin(wait)) {
        return;
      }
      Role now = cluster.role();
      if (now.hasLeader() && now.leader() != before.leader()) {
        return;
      }
      cluster.stand(before.leader(), now.term());
      wait = limits.turn.multipliedBy(left.size() + 1L);
    }
  }

  private boolean endedWithin(Duration wait) throws InterruptedException {
    return closed.await(wait.toMillis(), TimeUnit.MILLISECONDS);
  }
}
