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
 * leader that is frozen, partitioned or powered off refuses no connections, and is detected by
 * {@link LeaderTimeoutDetector}.
 *
 * <p>Thread-safe.
 */
final class LeaderFailureDetector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFailureDetector.class);

  /** The cluster operations that the detector needs. Thread-safe. */
  interface Cluster {
    RaftStatus role();

    /** Returns the other voting members. */
    Collection<Long> others();

    /** Returns whether a connection is refused or closed immediately. Blocks briefly. */
    boolean refusesConnections(long member);

    /** Runs the same check on another member. The future fails if there is no response. */
    CompletableFuture<Boolean> refusesConnectionsFrom(long other, long member);

    /** Returns whether the member has just started. Blocks briefly. */
    boolean isCold(long member);

    /** Starts an election to replace the leader, unless the term is over. */
    void campaign(long leader, long term);
  }

  /**
   * @param probeLeader the delay between probes of an address; a process does not close all its
   *     sockets at once
   * @param probes the number of probes before the leader is considered alive
   * @param responseTimeout how long to wait for the other members' probe results
   * @param stagger the delay between one member's election and the next member's
   * @param rounds the number of election rounds before falling back to the election timeout
   */
  record Limits(
      Duration probeLeader, int probes, Duration responseTimeout, Duration stagger, int rounds) {
    static final Limits DEFAULT =
        new Limits(Duration.ofMillis(20), 10, Duration.ofMillis(500), Duration.ofMillis(200), 3);
  }

  private final Cluster cluster;
  private final Limits limits;
  private final Executor background;
  private final AtomicInteger closeEvents = new AtomicInteger();
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * @param background runs the blocking probes, one task at a time
   */
  LeaderFailureDetector(Cluster cluster, Limits limits, Executor background) {
    this.cluster = cluster;
    this.limits = limits;
    this.background = background;
  }

  /** Called when an incoming peer connection has closed. */
  void connectionClosed() {
    if (closeEvents.getAndIncrement() == 0) {
      background.execute(this::processCloseEvents);
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }

  private void processCloseEvents() {
    int seen;
    do {
      seen = closeEvents.get();
      try {
        probeLeader();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return;
      }
    } while (!closeEvents.compareAndSet(seen, 0));
  }

  private void probeLeader() throws InterruptedException {
    RaftStatus before = cluster.role();
    if (!before.hasLeader() || before.leader() == before.self()) {
      return;
    }
    for (int probeInterval = 0; probeInterval < limits.probes; probeInterval++) {
      if (cluster.refusesConnections(before.leader()) && isRefusedByMajority(before.leader())) {
        LOG.info("event=leader-gone leader={} term={}", before.leader(), before.term());
        campaignInTurn(before);
        return;
      }
      if (closedWithin(limits.probeLeader)) {
        return;
      }
    }
  }

  /** Polls the others after this member's connection was refused. The leader counts as a no. */
  private boolean isRefusedByMajority(long leader) throws InterruptedException {
    CompletableFuture<Boolean> agreed =
        QuorumPoll.agrees(
            cluster.others(),
            other ->
                other == leader
                    ? CompletableFuture.completedFuture(false)
                    : cluster.refusesConnectionsFrom(other, leader));
    try {
      return agreed
          .completeOnTimeout(false, limits.responseTimeout.toMillis(), TimeUnit.MILLISECONDS)
          .get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private void campaignInTurn(RaftStatus before) throws InterruptedException {
    List<Long> remaining =
        cluster.others().stream().filter(member -> member != before.leader()).sorted().toList();
    // Members go by ID, and those that have just started go last.
    boolean isCold = cluster.isCold(before.self());
    long ahead =
        remaining.stream()
            .filter(member -> cluster.isCold(member) == isCold ? member < before.self() : isCold)
            .count();
    Duration wait = limits.stagger.multipliedBy(ahead);
    for (int round = 0; round < limits.rounds; round++) {
      if (closedWithin(wait)) {
        return;
      }
      RaftStatus now = cluster.role();
      if (now.hasLeader() && now.leader() != before.leader()) {
        return;
      }
      cluster.campaign(before.leader(), now.term());
      wait = limits.stagger.multipliedBy(remaining.size() + 1L);
    }
  }

  private boolean closedWithin(Duration wait) throws InterruptedException {
    return closed.await(wait.toMillis(), TimeUnit.MILLISECONDS);
  }
}
