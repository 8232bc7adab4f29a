package kontiki.node.host;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import kontiki.node.setup.supervisor.ComponentLauncher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the garbage in a component's heap, and logs a warning when the live data nearly fills the
 * heap.
 *
 * <p>The serial collector collects the old generation only when it reaches its limit, a quarter of
 * the host's memory. Under steady load a process would grow to that size however little live data
 * it has, so this class triggers a full GC once there may be half as much garbage as live data.
 */
final class HeapMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(HeapMonitor.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);
  private static final double WARN_RATIO = 0.85;
  private static final double RESET_RATIO = 0.75;
  private static final int MB = 1 << 20;

  /** Less garbage than this is not worth a GC pause, which grows with the live data. */
  private static final long MIN_GARBAGE_BYTES = 64L * MB;

  /** The garbage of the startup is collected after this many polls, however little it is. */
  private static final int STARTUP_POLLS = 20;

  /** A small heap is collected this often, so that an idle process does not slowly grow. */
  private static final int SMALL_HEAP_POLLS = 120;

  /** A small heap that has grown less than this since its last full GC is left alone. */
  private static final long SMALL_HEAP_GROWTH_BYTES = 2L * MB;

  /** While the old generation does not grow, only the multiples of this poll number run. */
  private static final int IDLE_POLLS = 5;

  private boolean hasWarned;

  /** Starts a thread that polls the heap from after startup until the process exits. */
  static void start() {
    Thread.ofVirtual()
        .name("heap-watch")
        .start(() -> {
          try {
            new HeapMonitor().watch();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void watch() throws InterruptedException {
    Thread.sleep(PERIOD);
    Optional<MemoryPoolMXBean> oldGeneration = oldGeneration();
    Optional<YoungGenerationSizer> young = YoungGenerationSizer.create();
    long lastUsed = 0;
    long poll = 1;
    while (oldGeneration.isPresent()) {
      MemoryUsage live = oldGeneration.get().getCollectionUsage();
      if (live != null) {
        warning(live.getUsed(), live.getMax()).ifPresent(LOG::warn);
      }
      long used = oldGeneration.get().getUsage().getUsed();
      long liveBytes = live == null ? 0 : live.getUsed();
      boolean isResized = young.isPresent() && young.get().poll(liveBytes == 0 ? used : liveBytes);
      if (isResized || isScheduled(poll, used, liveBytes) || shouldCollect(used, liveBytes)) {
        System.gc();
      }
      long periods = used == lastUsed && young.isEmpty() ? IDLE_POLLS - poll % IDLE_POLLS : 1;
      Thread.sleep(PERIOD.multipliedBy(periods));
      poll += periods;
      lastUsed = used;
    }
  }

  /** Returns the old generation's memory pool, or empty if the collector has none. */
  private static Optional<MemoryPoolMXBean> oldGeneration() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(
            pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
        .filter(pool -> pool.getUsage().getMax() > 0)
        .max(Comparator.comparingLong(pool -> pool.getUsage().getMax()));
  }

  /**
   * Returns whether there may be enough garbage for a full GC.
   *
   * @param live the bytes in use after the last full GC
   */
  static boolean shouldCollect(long used, long live) {
    return used > live + Math.max(live / 2, MIN_GARBAGE_BYTES);
  }

  /** Returns whether a full GC is due although there is little garbage. */
  static boolean isScheduled(long poll, long used, long live) {
    boolean isSmallAndGrowing = used < MIN_GARBAGE_BYTES && used - live >= SMALL_HEAP_GROWTH_BYTES;
    return poll == STARTUP_POLLS || (poll % SMALL_HEAP_POLLS == 0 && isSmallAndGrowing);
  }

  /** Returns the warning to log, only once until heap usage has dropped again. */
  Optional<String> warning(long used, long max) {
    boolean isNearlyFull = max > 0 && used > WARN_RATIO * max;
    boolean shouldWarn = isNearlyFull && !hasWarned;
    hasWarned = isNearlyFull || (hasWarned && used > RESET_RATIO * max);
    return shouldWarn
        ? Optional.of(
            ("event=heap-nearly-full used=%dMB limit=%dMB: a process exits when its heap is full;"
                    + " delete objects, or %s")
                .formatted(used / MB, max / MB, advice(System.getenv(), 2 * max / MB)))
        : Optional.empty();
  }

  /** Returns how to give this process a larger heap, which depends on what started it. */
  static String advice(Map<String, String> environment, long megabytes) {
    String command = environment.get(ComponentLauncher.JVM_COMMAND_VARIABLE);
    return command == null
        ? "restart this process with KONTIKI_JVM_OPTIONS=-Xmx%dm".formatted(megabytes)
        : "run '%s=-Xmx%dm' on this host, which restarts this process with a larger heap"
            .formatted(command, megabytes);
  }
}
