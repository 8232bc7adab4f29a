package kontiki.orchestrator.apiserver.cache;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kontiki.base.limits.FairShare;
import kontiki.orchestrator.apiserver.storage.Storage;

/**
 * Limits the watch history of all resources together, by shortening the largest. Otherwise the
 * deleted objects of many kinds could fill the heap, and nothing would free them. Thread-safe.
 */
final class WatchHistoryBudget {
  /** Adding up all caches is too slow for each write, so they may exceed the limit by this part. */
  private static final int CHECK_DIVISOR = 16;

  private final long maxBytes;
  private final Supplier<List<WatchCache>> caches;
  private final AtomicLong growthBytes = new AtomicLong();

  WatchHistoryBudget(long maxBytes, Supplier<List<WatchCache>> caches) {
    this.maxBytes = maxBytes;
    this.caches = caches;
  }

  /** Calls {@link WatchCache#apply}, and shortens histories if they have become too large. */
  long apply(WatchCache cache, List<Storage.Event> events, long upToRevision) {
    long before = cache.historyBytes();
    long obsoleteBytes = cache.apply(events, upToRevision);
    if (growthBytes.addAndGet(cache.historyBytes() - before) > maxBytes / CHECK_DIVISOR) {
      growthBytes.set(0);
      List<WatchCache> all = caches.get();
      long share = FairShare.limit(all.stream().map(WatchCache::historyBytes).toList(), maxBytes);
      all.forEach(each -> each.trimHistory(share));
    }
    return obsoleteBytes;
  }
}
