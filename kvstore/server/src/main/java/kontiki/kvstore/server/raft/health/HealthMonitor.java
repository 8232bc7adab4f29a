package kontiki.kvstore.server.raft.health;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.server.raft.MemberProgress;
import kontiki.kvstore.server.raft.RaftStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this member with the others, and makes it give up the leadership while it has a {@link
 * HealthProblem}. See docs/decisions/0063-unhealthy-members.md. Its thread must keep running while
 * the disk is stalled, so it does no I/O, takes none of Ratis' locks, and logs on another thread.
 * Thread-safe.
 */
public final class HealthMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

  private static final int CHECKS_PER_TIMEOUT = 10;

  /** A problem lasts this many election timeouts after it was last seen, to outlast an election. */
  private static final int HOLD_TIMEOUTS = 2;

  /** A write to the log that takes this many election timeouts is a stall in any cluster. */
  private static final int STALL_TIMEOUTS = 3;

  /** One slow response must not make a full disk stop the writes of the whole cluster. */
  private static final int COMPARISONS_WITHOUT_MAJORITY = 3;

  private static final int MAX_QUEUED_MESSAGES = 16;

  /** The cluster operations that the monitor needs. None of them may block. */
  public interface Cluster {
    RaftStatus role();

    /** Returns the voting members, which may include this one. */
    Collection<Long> voters();

    long commitIndex();

    long appliedIndex();

    /** The future fails if there is no response. */
    CompletableFuture<MemberProgress> progressOf(long member);

    /** Hands the leadership to the member, or steps down if that fails. */
    CompletableFuture<?> resign(long successor);
  }

  /** Whether the cluster can serve without a member whose disk is full. */
  public enum Quorum {
    /** The disk is not full, or the other members have not responded yet. */
    UNDECIDED,
    WITHOUT_MEMBER,
    NEEDS_MEMBER
  }

  private final Cluster cluster;
  private final Duration timeout;
  private final LatencyTracker logWrites;
  private final LatencyTracker wakeUps = new LatencyTracker(System::nanoTime);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final ExecutorService logger =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_QUEUED_MESSAGES),
          Thread.ofPlatform().name("health-log").daemon().factory(),
          new ThreadPoolExecutor.DiscardOldestPolicy());
  private volatile @Nullable HealthProblem problem;
  private volatile boolean isDiskFull;
  private volatile Quorum quorum = Quorum.UNDECIDED;

  // Confined to the monitor's thread.
  private final HealthEvaluator evaluator;
  private CompletableFuture<?> resigning = CompletableFuture.completedFuture(null);
  private long problemSeenNanos;
  private long comparedNanos = System.nanoTime();
  private boolean wasStalled;
  private int comparisonsWithoutMajority;

  public HealthMonitor(Cluster cluster, LatencyTracker logWrites, Duration electionTimeout) {
    this.cluster = cluster;
    this.logWrites = logWrites;
    this.timeout = electionTimeout;
    this.evaluator = new HealthEvaluator(electionTimeout);
  }

  public void start() {
    Thread.ofPlatform().name("member-health").daemon().start(this::run);
  }

  /** Returns whether this member may start an election. */
  public boolean mayCampaign() {
    return problem == null;
  }

  /** Returns why clients should use another member, or null if this one is healthy. */
  public @Nullable HealthProblem problem() {
    return isStalled() ? HealthProblem.SLOW_DISK : problem;
  }

  /** Returns whether this member's disk is stalled, while a majority can serve without it. */
  public boolean isLeftBehind() {
    return problem != null && isStalled();
  }

  /** Reports whether too little disk space is left to accept writes. */
  public void setDiskFull(boolean isFull) {
    isDiskFull = isFull;
  }

  public Quorum quorumWithFullDisk() {
    if (!isDiskFull) {
      return Quorum.UNDECIDED;
    }
    Collection<Long> voters = cluster.voters();
    return others(voters).size() < majority(voters) ? Quorum.NEEDS_MEMBER : quorum;
  }

  /** Returns what other members compare themselves with. */
  public MemberProgress progress(boolean isCold, boolean cannotReachSender) {
    return new MemberProgress(
        cluster.appliedIndex(),
        isCold,
        isDiskFull || problem != null,
        cannotReachSender,
        Math.max(logWrites.worstNanos(), wakeUps.worstNanos()));
  }

  @Override
  public void close() {
    closed.countDown();
  }

  private boolean isStalled() {
    return logWrites.runningNanos() > STALL_TIMEOUTS * timeout.toNanos();
  }

  private void run() {
    long waitNanos = timeout.toNanos() / CHECKS_PER_TIMEOUT;
    try {
      while (true) {
        long dueNanos = System.nanoTime() + waitNanos;
        if (closed.await(waitNanos, TimeUnit.NANOSECONDS)) {
          return;
        }
        wakeUps.record(System.nanoTime() - dueNanos);
        waitNanos = check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the nanoseconds until the next check. */
  private long check() {
    try {
      logStall();
      Collection<Long> voters = cluster.voters();
      RaftStatus role = cluster.role();
      Collection<Long> others = others(voters);
      int majority = majority(voters);
      if (!isDiskFull) {
        quorum = Quorum.UNDECIDED;
        comparisonsWithoutMajority = 0;
      }
      if (others.size() < majority) {
        update(null);
        return holdNanos();
      }
      // Only other members can tell a leader that it is unreachable.
      boolean isDue =
          (role.leader() == role.self() || !role.hasLeader() || problem != null)
              && System.nanoTime() - comparedNanos >= timeout.toNanos() / 3;
      if (evaluator.isSuspect(sample()) || isDue) {
        compare(others, majority);
      } else {
        update(null);
      }
    } catch (RuntimeException e) {
      if (closed.getCount() > 0) {
        logger.execute(() -> LOG.warn("the health check failed, will retry", e));
      }
      return timeout.toNanos();
    }
    return timeout.toNanos() / CHECKS_PER_TIMEOUT;
  }

  private Collection<Long> others(Collection<Long> voters) {
    long self = cluster.role().self();
    return voters.stream().filter(id -> id != self).toList();
  }

  private static int majority(Collection<Long> voters) {
    return voters.size() / 2 + 1;
  }

  private void compare(Collection<Long> others, int majority) {
    comparedNanos = System.nanoTime();
    Map<Long, MemberProgress> responses = request(others);
    HealthProblem found = evaluator.evaluate(sample(), responses.values(), majority);
    update(found);
    if (responses.values().stream().filter(other -> !other.isUnfit()).count() >= majority) {
      comparisonsWithoutMajority = 0;
      quorum = isDiskFull ? Quorum.WITHOUT_MEMBER : Quorum.UNDECIDED;
    } else if (isDiskFull && ++comparisonsWithoutMajority >= COMPARISONS_WITHOUT_MAJORITY) {
      quorum = Quorum.NEEDS_MEMBER;
    }
    RaftStatus role = cluster.role();
    if (found != null && role.leader() == role.self() && resigning.isDone()) {
      long successor = successor(responses);
      resigning = cluster.resign(successor);
      logger.execute(() ->
          LOG.warn(
              "giving up the leadership: {} term={} to={}",
              found.description(),
              role.term(),
              Long.toHexString(successor)));
    }
  }

  /** Waits briefly, and leaves out the members that have not responded by then. */
  private Map<Long, MemberProgress> request(Collection<Long> members) {
    Map<Long, MemberProgress> responses = new ConcurrentHashMap<>();
    CompletableFuture.allOf(
            members.stream()
                .map(id -> cluster.progressOf(id).thenAccept(state -> responses.put(id, state)))
                .toArray(CompletableFuture<?>[]::new))
        .orTimeout(timeout.toNanos() / 4, TimeUnit.NANOSECONDS)
        .exceptionally(_ -> null)
        .join();
    return Map.copyOf(responses);
  }

  private static long successor(Map<Long, MemberProgress> responses) {
    return responses.entrySet().stream()
        .min(
            Map.Entry.comparingByValue(
                Comparator.comparing(MemberProgress::isUnfit)
                    .thenComparing(MemberProgress::appliedIndex, Comparator.reverseOrder())
                    .thenComparing(MemberProgress::isCold)
                    .thenComparingLong(MemberProgress::delayNanos)))
        .orElseThrow()
        .getKey();
  }

  private HealthEvaluator.Sample sample() {
    return new HealthEvaluator.Sample(
        System.nanoTime(),
        cluster.commitIndex(),
        cluster.appliedIndex(),
        logWrites.runningNanos(),
        logWrites.typicalNanos(),
        wakeUps.typicalNanos(),
        isDiskFull);
  }

  private void update(@Nullable HealthProblem found) {
    long now = System.nanoTime();
    if (found != null) {
      problemSeenNanos = now;
      if (found != problem) {
        logger.execute(() -> LOG.warn("this member is unhealthy: {}", found.description()));
      }
      problem = found;
    } else if (problem != null && (hasCaughtUp() || now - problemSeenNanos > holdNanos())) {
      problem = null;
      logger.execute(() -> LOG.info("this member may become the leader again"));
    }
  }

  /** A member that was only behind, as after a restart, may lead as soon as it is not. */
  private boolean hasCaughtUp() {
    return problem == HealthProblem.SLOW_APPLY && cluster.appliedIndex() >= cluster.commitIndex();
  }

  private long holdNanos() {
    return HOLD_TIMEOUTS * timeout.toNanos();
  }

  private void logStall() {
    boolean isStalled = isStalled();
    if (isStalled && !wasStalled) {
      long millis = TimeUnit.NANOSECONDS.toMillis(logWrites.runningNanos());
      logger.execute(
          () -> LOG.warn("the disk is stalled: a write to the raft log hangs millis={}", millis));
    }
    wasStalled = isStalled;
  }
}
