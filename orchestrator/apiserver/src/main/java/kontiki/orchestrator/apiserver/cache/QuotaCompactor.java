package kontiki.orchestrator.apiserver.cache;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.apiserver.storage.RevisionCompactedException;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the oldest history when the datastore nears its quota, so that writes do not fail.
 *
 * <p>A compaction frees space only later: Kontiki's datastore defragments itself above seven
 * eighths of the quota, and etcd reuses the free pages of a file that never shrinks. So a large
 * size alone causes no further compaction; the size must also have grown since the last one.
 *
 * <p>It stores nothing, and is safe to run in several API servers. One thread calls {@link #check}.
 */
public final class QuotaCompactor {
  private static final Logger LOG = LoggerFactory.getLogger(QuotaCompactor.class);

  /** A prefix without keys, for finding out cheaply whether a revision can still be read. */
  private static final String EMPTY_PREFIX = "/kontiki-compaction-probe/";

  private final Storage storage;
  private final WatchCacheUpdater feed;
  private final LongAdder compactions = new LongAdder();
  private @Nullable HistorySizeEstimator history;
  private long checkedRevision;
  private long compactedRevision;
  private volatile long quotaBytes;

  /** By member ID, the lowest sizes since the last compaction or warning. */
  private final Map<Long, Sizes> lowestSizes = new HashMap<>();

  private record Sizes(long total, long inUse) {
    Sizes min(Sizes other) {
      return new Sizes(Math.min(total, other.total), Math.min(inUse, other.inUse));
    }
  }

  public QuotaCompactor(Storage storage, WatchCacheUpdater feed) {
    this.storage = storage;
    this.feed = feed;
  }

  /**
   * Compacts if that is due, and returns whether it did. Sends no request if nothing has changed.
   */
  public boolean check() {
    long revision = feed.revision();
    if (revision == checkedRevision) {
      return false;
    }
    long obsoleteBytes = feed.obsoleteBytes();
    Storage.Usage usage = storage.usage();
    quotaBytes = usage.quotaBytes();
    boolean compacted = false;
    if (usage.quotaBytes() > 0) {
      // A restored datastore may have a lower revision.
      if (history == null || revision < checkedRevision) {
        history = estimateEarlierHistory(usage, revision, obsoleteBytes);
      }
      history.add(revision, obsoleteBytes);
      compacted = compactIfDue(usage, history, revision);
    }
    checkedRevision = revision;
    return compacted;
  }

  /** Returns the quota at the last check, which is not positive if unknown. For any thread. */
  long quotaBytes() {
    return quotaBytes;
  }

  /** Assumes that all but the live objects is history, spread evenly over its revisions. */
  private HistorySizeEstimator estimateEarlierHistory(
      Storage.Usage usage, long revision, long obsoleteBytes) {
    var estimate = new HistorySizeEstimator(usage.quotaBytes() / 256);
    long earlierBytes = Math.max(0, usage.inUseBytes() - feed.liveBytes());
    estimate.add(firstRevision(1, revision, this::isReadable), obsoleteBytes - earlierBytes);
    compactedRevision = 1;
    // A datastore that is nearly full at the start need not grow first.
    lowestSizes.put(usage.memberId(), new Sizes(usage.sizeBytes(), 0));
    return estimate;
  }

  private boolean compactIfDue(Storage.Usage usage, HistorySizeEstimator history, long revision) {
    long quota = usage.quotaBytes();
    var sizes = new Sizes(usage.sizeBytes(), usage.inUseBytes());
    Sizes lowest = lowestSizes.merge(usage.memberId(), sizes, Sizes::min);
    boolean isSizeDue = isDue(usage.sizeBytes(), lowest.total(), quota);
    if (!isSizeDue && !isDue(usage.inUseBytes(), lowest.inUse(), quota)) {
      return false;
    }
    long used = isSizeDue ? usage.sizeBytes() : usage.inUseBytes();
    boolean isUrgent = used > quota - quota / 16;
    long oldest = firstRevision(compactedRevision, revision, this::isReadable);
    long historyBytes = history.bytesAfter(oldest);
    // A periodic compaction, or one by another API server, may be about to free enough.
    boolean compacts = historyBytes > quota / 64 && (isUrgent || oldest == compactedRevision);
    if (compacts) {
      long keptBytes = isUrgent ? Math.min(historyBytes, quota) / 4 : historyBytes / 4 * 3;
      oldest = firstRevision(oldest, revision, at -> history.bytesAfter(at) <= keptBytes);
      storage.compact(oldest);
      feed.compactHistory(oldest);
      compactions.increment();
      LOG.warn(
          "compacted history early, because the datastore is near its quota revision={}"
              + " used_bytes={} quota_bytes={}",
          oldest,
          used,
          quota);
    }
    if (historyBytes < quota / 16) {
      LOG.warn(
          "the datastore is near its quota, and compaction cannot free much: delete objects, or"
              + " raise its --quota-backend-bytes used_bytes={} history_bytes={} quota_bytes={}",
          used,
          historyBytes,
          quota);
    }
    compactedRevision = oldest;
    lowestSizes.clear();
    lowestSizes.put(usage.memberId(), sizes);
    return compacts;
  }

  /** Returns whether a size is near the quota and has grown. The less is left, the less it must. */
  private static boolean isDue(long bytes, long lowestBytes, long quota) {
    long growth = Math.clamp((quota - lowestBytes) / 2, quota / 256, quota / 32);
    return bytes > quota - quota / 8 && bytes - lowestBytes > growth;
  }

  private boolean isReadable(long revision) {
    try {
      storage.list(EMPTY_PREFIX, "", 1, revision);
      return true;
    } catch (RevisionCompactedException _) {
      return false;
    }
  }

  /** Returns the revision from which on the condition holds, or {@code last}, by binary search. */
  private static long firstRevision(long first, long last, LongPredicate condition) {
    while (first < last) {
      long middle = first + (last - first) / 2;
      if (condition.test(middle)) {
        last = middle;
      } else {
        first = middle + 1;
      }
    }
    return first;
  }

  void writeMetrics(MetricsWriter out) {
    out.counter(
        "kontiki_apiserver_early_compactions_total",
        "Compactions of the history because the datastore was near its quota.",
        compactions.doubleValue());
  }
}
