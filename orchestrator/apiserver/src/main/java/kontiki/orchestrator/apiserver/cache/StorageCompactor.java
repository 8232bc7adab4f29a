package kontiki.orchestrator.apiserver.cache;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts datastore history older than the retention time, once per retention interval, so that it
 * does not grow forever. Safe to run in several API servers at once. Runs on its own virtual
 * thread.
 */
public final class StorageCompactor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StorageCompactor.class);

  private final Storage storage;
  private final WatchCacheUpdater feed;
  private final Duration retention;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition closing = lock.newCondition();
  private final Thread thread;
  private boolean closed;

  /**
   * @param retention the retention time; zero disables compaction
   */
  public StorageCompactor(Storage storage, WatchCacheUpdater feed, Duration retention) {
    this.storage = storage;
    this.feed = feed;
    this.retention = retention;
    this.thread = Thread.ofVirtual().name("compactor").unstarted(this::run);
  }

  public void start() {
    if (retention.isPositive()) {
      thread.start();
    }
  }

  private void run() {
    long compactTo = 0;
    while (awaitNextRun()) {
      if (compactTo > 0) {
        try {
          storage.compact(compactTo);
          LOG.debug("compacted revision={}", compactTo);
        } catch (StorageException e) {
          LOG.warn("compaction failed revision={} cause={}", compactTo, e.getMessage());
        }
      }
      compactTo = feed.revision();
    }
  }

  /** Waits for one interval. Returns false if the compactor was closed. */
  private boolean awaitNextRun() {
    lock.lock();
    try {
      long left = retention.toNanos();
      while (left > 0 && !closed) {
        left = closing.awaitNanos(left);
      }
      return !closed;
    } catch (InterruptedException e) {
      return false;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      closing.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
