package kontiki.orchestrator.apiserver.cache;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the history of the datastore and the watch caches that is older than the retention time,
 * once per retention interval, so that it does not grow forever. In between, it runs a {@link
 * QuotaCompactor}. Safe to run in several API servers at once. Runs on its own virtual threads.
 */
public final class StorageCompactor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StorageCompactor.class);
  private static final long SYNC_TIMEOUT_MILLIS = 60_000;
  private static final long DEFAULT_QUOTA_BYTES = 2L << 30;
  private static final Duration QUOTA_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final Storage storage;
  private final WatchCacheUpdater feed;
  private final Duration retention;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final QuotaCompactor quotaCompactor;

  /**
   * @param retention the retention time; zero disables compaction
   */
  public StorageCompactor(Storage storage, WatchCacheUpdater feed, Duration retention) {
    this.storage = storage;
    this.feed = feed;
    this.retention = retention;
    this.quotaCompactor = new QuotaCompactor(storage, feed);
  }

  public void start() {
    if (retention.isPositive()) {
      Thread.ofVirtual().name("compactor").start(this::run);
      Thread.ofVirtual().name("quota-compactor").start(this::checkQuota);
    }
  }

  /** Returns the datastore's quota, or the default one if it is not known. */
  public long quotaBytes() {
    long reported = quotaCompactor.quotaBytes();
    return reported > 0 ? reported : DEFAULT_QUOTA_BYTES;
  }

  public void writeMetrics(MetricsWriter out) {
    quotaCompactor.writeMetrics(out);
  }

  private void checkQuota() {
    boolean isFailing = false;
    while (await(QUOTA_CHECK_INTERVAL)) {
      try {
        quotaCompactor.check();
        isFailing = false;
      } catch (StorageException e) {
        if (!isFailing) {
          LOG.warn("checking the datastore's quota failed, will retry cause={}", e.getMessage());
        }
        isFailing = true;
      }
    }
  }

  private void run() {
    long compactTo = startRevision();
    while (await(retention)) {
      if (compactTo > 0) {
        feed.compactHistory(compactTo);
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

  /** Returns the revision at which the caches have synced, or 0 if they have not in time. */
  private long startRevision() {
    try {
      return feed.await(0, SYNC_TIMEOUT_MILLIS) ? feed.revision() : 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 0;
    }
  }

  /** Waits for one interval. Returns false if the compactor was closed. */
  private boolean await(Duration interval) {
    try {
      return !closed.await(interval.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      return false;
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
