package kontiki.kvstore.server.front;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import kontiki.base.metrics.Histogram;
import kontiki.kvstore.mvcc.Compactor;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Physically removes compacted versions on a background thread, in steps with pauses so that
 * requests are not blocked. Thread-safe.
 */
public final class CompactionWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionWorker.class);

  /** Backs off after a failure such as a full disk. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Supplier<MvccStore> store;
  private final int stepRecords;
  private final Duration pause;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final List<Waiter> waiters = new ArrayList<>();
  private final Thread thread;
  private final LongAdder removed = new LongAdder();
  private final Histogram durations = Histogram.milliseconds(Histogram.exponentialBuckets(100, 14));
  private final Histogram steps = Histogram.milliseconds(Histogram.exponentialBuckets(1, 13));
  private long targetRevision;
  private long finishedRevision;
  private boolean closed;

  private record Waiter(long revision, CompletableFuture<Void> future) {}

  /** Scans {@code stepRecords} history records per step, and pauses between steps. */
  public CompactionWorker(Supplier<MvccStore> store, int stepRecords, Duration pause) {
    this.store = store;
    this.stepRecords = stepRecords;
    this.pause = pause;
    this.thread = Thread.ofPlatform().name("compaction").daemon().unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /** Schedules the removal of data after the store was compacted at this revision. */
  public void compacted(long revision) {
    lock.lock();
    try {
      if (revision > targetRevision) {
        targetRevision = revision;
        work.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Restarts the removal after a snapshot is installed, since its progress there is unknown. */
  public void replaced(long revision) {
    lock.lock();
    try {
      targetRevision = revision;
      finishedRevision = 0;
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Completes when all data compacted at {@code revision} has been removed. */
  public CompletableFuture<Void> whenFinished(long revision) {
    Waiter waiter = new Waiter(revision, new CompletableFuture<>());
    lock.lock();
    try {
      if (revision <= finishedRevision || closed) {
        waiter.future.complete(null);
      } else {
        waiters.add(waiter);
      }
    } finally {
      lock.unlock();
    }
    return waiter.future;
  }

  /** Returns the number of old versions removed. */
  public long removedCount() {
    return removed.sum();
  }

  /** Returns the durations of whole compactions, including pauses. */
  public Histogram durations() {
    return durations;
  }

  /** Returns the durations of single steps. */
  public Histogram steps() {
    return steps;
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      waiters.forEach(waiter -> waiter.future.complete(null));
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    while (true) {
      long target;
      lock.lock();
      try {
        while (targetRevision <= finishedRevision && !closed) {
          work.await();
        }
        if (closed) {
          return;
        }
        target = targetRevision;
      } catch (InterruptedException e) {
        return;
      } finally {
        lock.unlock();
      }
      if (!tryCompact(target)) {
        return;
      }
    }
  }

  /** Returns false if the thread must exit. */
  private boolean tryCompact(long target) {
    try {
      return removeUpTo(target);
    } catch (RuntimeException e) {
      LOG.warn("compaction failed, will resume revision={}", target, e);
      return sleepUnlessClosed(RETRY_DELAY);
    }
  }

  private boolean removeUpTo(long target) {
    long startNanos = System.nanoTime();
    while (!runStep(target)) {
      if (!sleepUnlessClosed(pause)) {
        return false;
      }
    }
    durations.record(System.nanoTime() - startNanos);
    LOG.info("compaction finished revision={}", target);
    return true;
  }

  private boolean sleepUnlessClosed(Duration time) {
    lock.lock();
    try {
      if (!closed) {
        work.awaitNanos(time.toNanos());
      }
      return !closed;
    } catch (InterruptedException e) {
      return false;
    } finally {
      lock.unlock();
    }
  }

  private boolean runStep(long target) {
    try {
      MvccStore current = store.get();
      return step(new Compactor(current.engine())) && markFinished(target, current);
    } catch (StoreClosedException e) {
      // A snapshot replaced the store, or the member is stopping.
      return false;
    }
  }

  private boolean step(Compactor compactor) {
    long startNanos = System.nanoTime();
    Failpoints.hit(Failpoint.COMPACT_BEFORE_COMMIT_BATCH);
    boolean finished = compactor.step(stepRecords);
    Failpoints.hit(Failpoint.COMPACT_AFTER_COMMIT_BATCH);
    steps.record(System.nanoTime() - startNanos);
    removed.add(compactor.removed());
    return finished;
  }

  /** Completes the waiters. Returns false if a snapshot replaced the store in the meantime. */
  private boolean markFinished(long target, MvccStore compactedStore) {
    List<Waiter> done;
    lock.lock();
    try {
      if (store.get() != compactedStore) {
        return false;
      }
      finishedRevision = Math.max(finishedRevision, target);
      done = waiters.stream().filter(waiter -> waiter.revision <= finishedRevision).toList();
      waiters.removeAll(done);
    } finally {
      lock.unlock();
    }
    done.forEach(waiter -> waiter.future.complete(null));
    return true;
  }
}
