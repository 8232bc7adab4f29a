package kontiki.orchestrator.apiserver.registry;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/**
 * Rejects new objects when the heap is nearly full. Every object is cached in memory, so a server
 * with a full heap would crash, restart, load the same objects and crash again. Thread-safe.
 */
public final class HeapGuard {
  /**
   * The fraction of the heap that may be used. The rest is for handling existing objects,
   * especially deleting them.
   */
  private static final double MAX_USED_FRACTION = 0.9;

  /** Growth by this fraction since the last GC justifies another one. */
  private static final double GC_GROWTH_FRACTION = 0.05;

  /** The interval for retrying a GC, since memory freed by deletions is not visible without one. */
  private static final Duration GC_RETRY_INTERVAL = Duration.ofSeconds(10);

  private static final int MB = 1 << 20;

  /** The old generation's usage in bytes, both including garbage and after the last GC. */
  record HeapUsage(long used, long usedAfterGc, long max) {
    private static HeapUsage of(MemoryPoolMXBean pool) {
      MemoryUsage now = pool.getUsage();
      return new HeapUsage(now.getUsed(), pool.getCollectionUsage().getUsed(), now.getMax());
    }

    boolean isFull() {
      return used > MAX_USED_FRACTION * max;
    }

    boolean isWorthCollecting() {
      return used - usedAfterGc > GC_GROWTH_FRACTION * max;
    }
  }

  private final Supplier<HeapUsage> usage;
  private final Runnable gc;
  private final InstantSource clock;
  private Instant lastGc = Instant.EPOCH;

  HeapGuard(Supplier<HeapUsage> usage, Runnable gc, InstantSource clock) {
    this.usage = usage;
    this.gc = gc;
    this.clock = MonotonicClock.of(clock);
  }

  /** Returns a guard for the heap of this JVM. */
  public static HeapGuard ofThisProcess() {
    Supplier<HeapUsage> usage =
        oldGeneration()
            .map(pool -> (Supplier<HeapUsage>) () -> HeapUsage.of(pool))
            .orElse(() -> new HeapUsage(0, 0, 1));
    return new HeapGuard(usage, System::gc, InstantSource.system());
  }

  /** Returns the old generation's memory pool, or empty if the collector has none. */
  public static Optional<MemoryPoolMXBean> oldGeneration() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(
            pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
        .filter(pool -> pool.getUsage().getMax() > 0)
        .max(Comparator.comparingLong(pool -> pool.getUsage().getMax()));
  }

  /** Checks that there is memory for one more object, or throws StatusException. */
  void checkCapacity() {
    if (usage.get().isFull()) {
      collectOrReject();
    }
  }

  private synchronized void collectOrReject() {
    Instant now = clock.instant();
    if (usage.get().isWorthCollecting() || !now.isBefore(lastGc.plus(GC_RETRY_INTERVAL))) {
      lastGc = now;
      gc.run();
    }
    HeapUsage current = usage.get();
    if (current.isFull()) {
      throw ApiErrors.insufficientMemory(current.used() / MB, current.max() / MB);
    }
  }
}
