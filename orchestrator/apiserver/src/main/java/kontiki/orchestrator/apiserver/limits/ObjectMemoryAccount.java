package kontiki.orchestrator.apiserver.limits;

import java.util.ArrayDeque;
import java.util.Queue;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/**
 * Limits the memory of all stored objects together, in all namespaces and in none. An allowed write
 * counts as pending until it is in the watch cache, so concurrent writes through one API server
 * cannot exceed the limit together. Thread-safe: its lock is taken before that of the updater.
 */
final class ObjectMemoryAccount {
  private record Stored(long revision, long growthBytes) {}

  private final MemoryBudget budget;
  private final WatchCacheUpdater feed;
  private final Queue<Stored> notCached = new ArrayDeque<>();
  private long pendingBytes;

  ObjectMemoryAccount(MemoryBudget budget, WatchCacheUpdater feed) {
    this.budget = budget;
    this.feed = feed;
  }

  /**
   * Admits a write, or throws StatusException with the code 507. If it is admitted, the caller must
   * later call {@link #finish}.
   */
  void admit(NamespaceWrite write) {
    long growthBytes = write.growth().heapBytes();
    if (growthBytes <= 0) {
      return;
    }
    if (write.isEvent() && feed.eventHeapBytes() + growthBytes > budget.eventBytes()) {
      throw ApiErrors.tooManyEvents(budget.eventBytes());
    }
    long limitBytes =
        switch (write.heapRule()) {
          case UP_TO_LIMIT -> budget.objectBytes();
          case UP_TO_RESERVE -> budget.objectBytes() + budget.objectReserveBytes();
          case UNLIMITED -> Long.MAX_VALUE;
        };
    synchronized (this) {
      long revision = feed.revision(); // first, so that no write is missed by both
      while (!notCached.isEmpty() && notCached.element().revision() <= revision) {
        pendingBytes -= notCached.remove().growthBytes();
      }
      long usedBytes = feed.heapBytes() + pendingBytes;
      if (usedBytes + growthBytes > limitBytes) {
        throw ApiErrors.insufficientMemory(usedBytes, budget.objectBytes());
      }
      pendingBytes += growthBytes;
    }
  }

  /** Records the revision at which an admitted write was stored, or 0 if it was not. */
  void finish(NamespaceWrite write, long revision) {
    long growthBytes = write.growth().heapBytes();
    if (growthBytes <= 0) {
      return;
    }
    synchronized (this) {
      if (revision > 0) {
        notCached.add(new Stored(revision, growthBytes));
      } else {
        pendingBytes -= growthBytes;
      }
    }
  }

  void writeMetrics(MetricsWriter out) {
    out.gauge("kontiki_apiserver_object_memory_bytes", "The estimated memory of all objects.")
        .sample((double) feed.heapBytes());
    out.gauge(
            "kontiki_apiserver_object_memory_limit_bytes",
            "The estimated memory of all objects beyond which writes that grow are refused.")
        .sample((double) budget.objectBytes());
  }
}
