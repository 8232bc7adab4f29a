package kontiki.orchestrator.apiserver.cache;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;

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
    try {
      return !closed.await(retention.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      return false;
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
