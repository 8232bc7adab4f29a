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
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;

/**
 * Rejects new objects when the heap is nearly full. Every object is cached in memory, so a server
 * with a full heap would crash, restart, load the same objects and crash again. Thread-safe.
 */
public final class HeapRoom {
  /**
   * The fraction of the heap that may be used. The rest is for handling existing objects,
   * especially deleting them.
   */
  private static final double MOST = 0.9;

  /** Growth by this fraction since the last GC justifies another one. */
  private static final double WORTH_IT = 0.05;

  /** The interval for retrying a GC, since memory freed by deletions is not visible without one. */
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(10);

  private static final int MB = 1 << 20;

  /**
   * The usage of the old generation, in bytes.
   *
   * @param used includes garbage
   * @param kept the usage after the last GC
   */
  record Filling(long used, long kept, long most) {
    private static Filling of(MemoryPoolMXBean pool) {
      MemoryUsage now = pool.getUsage();
      return new Filling(now.getUsed(), pool.getCollectionUsage().getUsed(), now.getMax());
    }

    boolean isFull() {
      return used > MOST * most;
    }

    boolean isWorthCollecting() {
      return used - kept > WORTH_IT * most;
    }
  }

  private final Supplier<Filling> filling;
  private final Runnable collection;
  private final InstantSource clock;
  private Instant looked = Instant.EPOCH;

  HeapRoom(Supplier<Filling> filling, Runnable collection, InstantSource clock) {
    this.filling = filling;
    this.collection = collection;
    this.clock = clock;
  }

  /** Returns a guard for the heap of this JVM. */
  public static HeapRoom ofThisProcess() {
    Supplier<Filling> filling =
        oldGeneration()
            .map(pool -> (Supplier<Filling>) () -> Filling.of(pool))
            .orElse(() -> new Filling(0, 0, 1));
    return new HeapRoom(filling, System::gc, InstantSource.system());
  }

  /** Returns the old generation's memory pool, or empty if the collector has none. */
  public static Optional<MemoryPoolMXBean> oldGeneration() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(
            pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
        .filter(pool -> pool.getUsage().getMax() > 0)
        .max(Comparator.comparingLong(pool -> pool.getUsage().getMax()));
  }

  /**
   * Checks that there is memory for one more object.
   *
   * @throws StatusException if the heap is full
   */
  void enter() {
    if (filling.get().isFull()) {
      makeRoom();
    }
  }

  private synchronized void makeRoom() {
    Instant now = clock.instant();
    if (filling.get().isWorthCollecting() || !now.isBefore(looked.plus(LOOK_AGAIN))) {
      looked = now;
      collection.run();
    }
    Filling left = filling.get();
    if (left.isFull()) {
      throw Failures.noRoom(left.used() / MB, left.most() / MB);
    }
  }
}
