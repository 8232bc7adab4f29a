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
public final class Compactor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  private final Storage storage;
  private final StoreFeed feed;
  private final Duration history;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition closing = lock.newCondition();
  private final Thread thread;
  private boolean closed;

  /**
   * @param history the retention time; zero disables compaction
   */
  public Compactor(Storage storage, StoreFeed feed, Duration history) {
    this.storage = storage;
    this.feed = feed;
    this.history = history;
    this.thread = Thread.ofVirtual().name("compactor").unstarted(this::run);
  }

  public void start() {
    if (history.isPositive()) {
      thread.start();
    }
  }

  private void run() {
    long before = 0;
    while (pause()) {
      if (before > 0) {
        try {
          storage.compact(before);
          LOG.debug("compacted revision={}", before);
        } catch (StorageException e) {
          LOG.warn("compaction failed revision={} cause={}", before, e.getMessage());
        }
      }
      before = feed.revision();
    }
  }

  /** Waits for one interval. Returns false if the compactor was closed. */
  private boolean pause() {
    lock.lock();
    try {
      long left = history.toNanos();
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
