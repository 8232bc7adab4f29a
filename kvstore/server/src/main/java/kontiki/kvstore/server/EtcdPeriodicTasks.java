package kontiki.kvstore.server;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.front.LeaderMonitor;
import kontiki.kvstore.server.front.SpaceQuota;
import kontiki.kvstore.server.membership.LearnerPromoter;
import kontiki.kvstore.server.membership.MembershipReconciler;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member's periodic tasks on one thread: releasing memory, auto-compaction, and leader and
 * membership checks. It leaves all work on the disk to {@link DiskMaintenance}.
 */
final class EtcdPeriodicTasks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdPeriodicTasks.class);
  private static final long TICK_MILLIS = 200;

  /** A cluster's only member waits for this many ticks, unless it applies an entry. */
  private static final int IDLE_TICKS = 10;

  /** Skipped ticks would noticeably delay an auto-compaction that samples more often. */
  private static final Duration MIN_SAMPLE_INTERVAL_TO_SKIP = Duration.ofSeconds(30);

  private static final CompletableFuture<Outcome> NO_COMPACTION =
      CompletableFuture.completedFuture(Outcome.Unanswered.UNANSWERED);

  private final EtcdConfig config;
  private final RaftNode node;
  private final DiskMaintenance disk;
  private final MembershipReconciler membership;
  private final LearnerPromoter promotion;
  private final LeaderMonitor leaderMonitor;
  private final CorruptionCheck corruption;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition wakeUp = lock.newCondition();

  private final Thread thread;
  private boolean closed;
  private final AtomicLong appliedEntries = new AtomicLong();
  private volatile boolean isIdle;
  private long appliedAtLastTick = -1;
  private CompletableFuture<Outcome> compacting = NO_COMPACTION;

  EtcdPeriodicTasks(
      EtcdConfig config,
      RaftNode node,
      SpaceQuota quota,
      MembershipReconciler membership,
      LeaderMonitor leaderMonitor,
      CorruptionCheck corruption) {
    this.corruption = corruption;
    this.membership = membership;
    this.promotion = new LearnerPromoter(node, membership, System::nanoTime);
    this.config = config;
    this.node = node;
    this.disk = new DiskMaintenance(node, quota);
    this.leaderMonitor = leaderMonitor;
    this.thread = Thread.ofPlatform().name("housekeeping").daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      wakeUp.signal();
    } finally {
      lock.unlock();
    }
    try {
      thread.join(TimeUnit.SECONDS.toMillis(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends an idle wait. Called by the apply thread. */
  void onApplied() {
    appliedEntries.incrementAndGet();
    if (isIdle) {
      lock.lock();
      try {
        wakeUp.signal();
      } finally {
        lock.unlock();
      }
    }
  }

  private void run() {
    IdleGcTrigger idleGc = IdleGcTrigger.create();
    AutoCompactionScheduler compaction =
        new AutoCompactionScheduler(
            config.limits().retention(), System.nanoTime(), node.store().state().revision());
    boolean compactsRarely =
        compaction.sampleInterval().compareTo(MIN_SAMPLE_INTERVAL_TO_SKIP) >= 0;
    int ticks;
    while ((ticks = awaitNextTick(compactsRarely && membership.isAlone() && !disk.isSpaceLow()))
        > 0) {
      try {
        leaderMonitor.tick();
        membership.tick();
        if (config.cluster().membership().promoteLearners()) {
          promotion.tick();
        }
        disk.tick(ticks);

        long applied = node.store().state().appliedIndex();
        for (int tick = 0; tick < ticks; tick++) {
          idleGc.tick(applied);
        }
        compact(compaction);
        corruption.tick();
      } catch (StoreClosedException e) {
        LOG.info("skipping housekeeping while a snapshot from another member is installed");
      } catch (RuntimeException e) {
        LOG.warn("housekeeping failed, will retry", e);
      }
    }
    disk.close();
  }

  /** Returns how many ticks have passed, or 0 once the member is closing. */
  private int awaitNextTick(boolean maySkip) {
    lock.lock();
    try {
      int ticks = 1;
      isIdle = true;
      if (maySkip
          && !closed
          && appliedEntries.get() == appliedAtLastTick
          && !wakeUp.await(IDLE_TICKS * TICK_MILLIS, TimeUnit.MILLISECONDS)) {
        ticks = IDLE_TICKS;
      } else if (!closed) {
        isIdle = false;
        wakeUp.await(TICK_MILLIS, TimeUnit.MILLISECONDS);
      }
      appliedAtLastTick = appliedEntries.get();
      return closed ? 0 : ticks;
    } catch (InterruptedException e) {
      return 0;
    } finally {
      isIdle = false;
      lock.unlock();
    }
  }

  private void compact(AutoCompactionScheduler compaction) {
    if (!compacting.isDone()) {
      return;
    }
    RaftStatus role = node.role();
    long revision = node.store().state().revision();
    OptionalLong due = compaction.poll(System.nanoTime(), revision, role.isLeader());
    if (due.isPresent()) {
      long compactRevision = due.getAsLong();
      LOG.info("starting auto compaction revision={}", compactRevision);
      compacting =
          node.proposer()
              .proposeAsLeader(new Command.Compact(compactRevision), role.term())
              .whenComplete((outcome, _) -> onCompacted(compaction, compactRevision, outcome));
    }
  }

  /** Runs on the apply thread, before the next poll. */
  private static void onCompacted(
      AutoCompactionScheduler compaction, long revision, @Nullable Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused && refused.error() != EtcdError.COMPACTED) {
      LOG.warn(
          "auto compaction failed, will retry revision={} reason={}",
          revision,
          refused.error().message());
    } else {
      compaction.markCompacted(System.nanoTime(), revision);
    }
  }
}
