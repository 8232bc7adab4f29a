package kontiki.node.host;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Optional;

/**
 * Gives a busy control plane its largest young generation, and takes it back when it is idle. Fewer
 * young collections copy fewer objects, but the whole young generation stays in memory.
 *
 * <p>The serial collector derives that size from the old generation's capacity at each full GC. The
 * only settings that a running JVM can change are the free ratios, so this class raises those. The
 * added capacity of the old generation takes no memory until it is used. Not thread-safe.
 */
final class YoungGenerationSizer {
  private static final long MB = 1 << 20;

  /** The old generation's capacity at which the young one reaches 64 MB. */
  private static final long BUSY_CAPACITY_BYTES = 200 * MB;

  /** A process that allocates this much between two polls is busy. */
  private static final long BUSY_ALLOCATION_BYTES = 64 * MB;

  /** The number of polls with less allocation after which it is idle. */
  static final int IDLE_POLLS = 15;

  private static final int MAX_FREE_PERCENT = 90;
  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";

  private final HotSpotDiagnosticMXBean vm =
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  private final int minFree = option(MIN_FREE);
  private final int maxFree = option(MAX_FREE);
  private final MemoryPoolMXBean eden;
  private final GarbageCollectorMXBean collector;
  private long collections;
  private int quietPolls = IDLE_POLLS;
  private int addedPercent;

  private YoungGenerationSizer(MemoryPoolMXBean eden, GarbageCollectorMXBean collector) {
    this.eden = eden;
    this.collector = collector;
    this.collections = collector.getCollectionCount();
  }

  /** Returns empty unless the serial collector has a young generation that can grow much. */
  static Optional<YoungGenerationSizer> create() {
    Optional<GarbageCollectorMXBean> collector =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(bean -> bean.getName().equals("Copy"))
            .findFirst();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals("Eden Space"))
        .filter(pool -> pool.getUsage().getMax() - pool.getUsage().getCommitted() > 16 * MB)
        .findFirst()
        .flatMap(eden -> collector.map(copy -> new YoungGenerationSizer(eden, copy)));
  }

  /**
   * Must be called at regular intervals.
   *
   * @param live the bytes in the old generation, ideally right after a full GC
   * @return whether a full GC should apply a new size now
   */
  boolean poll(long live) {
    long count = collector.getCollectionCount();
    long allocated = (count - collections) * eden.getUsage().getCommitted();
    collections = count;
    quietPolls = allocated >= BUSY_ALLOCATION_BYTES ? 0 : Math.min(quietPolls + 1, IDLE_POLLS);
    long busyFree = Math.min(MAX_FREE_PERCENT, 100 - 100 * live / BUSY_CAPACITY_BYTES);
    int added = quietPolls < IDLE_POLLS ? (int) Math.max(0, busyFree - minFree) : 0;
    boolean hasSwitched = (added == 0) != (addedPercent == 0);
    if (added != addedPercent) {
      // The JVM rejects a minimum above the maximum, also between the two changes.
      vm.setVMOption(MAX_FREE, "100");
      vm.setVMOption(MIN_FREE, Integer.toString(minFree + added));
      vm.setVMOption(MAX_FREE, Integer.toString(Math.max(maxFree, minFree + added)));
      addedPercent = added;
    }
    return hasSwitched;
  }

  private int option(String name) {
    return Integer.parseInt(vm.getVMOption(name).getValue());
  }
}
