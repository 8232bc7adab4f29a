package kontiki.node.host;

import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.Optional;
import kontiki.orchestrator.apiserver.registry.HeapGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the garbage in a component's heap, and logs a warning when the live data nearly fills the
 * heap.
 *
 * <p>The serial collector collects the old generation only when it reaches its limit, a quarter of
 * the host's memory. Under steady load a process would grow to that size however little live data
 * it has, so this class triggers a full GC once there may be as much garbage as live data.
 */
final class HeapWatch {
  private static final Logger LOG = LoggerFactory.getLogger(HeapWatch.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);
  private static final double MUCH = 0.85;
  private static final double ENOUGH_LESS = 0.75;
  private static final int MB = 1 << 20;

  /** Less garbage than this is not worth a GC pause, which grows with the live data. */
  private static final long LITTLE = 256L * MB;

  private boolean told;

  /**
   * Starts a thread that polls the heap for the life of the process. The first poll is delayed
   * until after startup.
   */
  static void start() {
    Thread.ofVirtual()
        .name("heap-watch")
        .start(() -> {
          try {
            new HeapWatch().watch();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void watch() throws InterruptedException {
    Thread.sleep(PERIOD);
    Optional<MemoryPoolMXBean> old = HeapGuard.oldGeneration();
    while (old.isPresent()) {
      MemoryUsage left = old.get().getCollectionUsage();
      if (left != null) {
        warning(left.getUsed(), left.getMax()).ifPresent(LOG::warn);
      }
      if (isWorthCollecting(old.get().getUsage().getUsed(), left == null ? 0 : left.getUsed())) {
        System.gc();
      }
      Thread.sleep(PERIOD);
    }
  }

  /**
   * Returns whether there may be enough garbage for a full GC.
   *
   * @param left the bytes in use after the last full GC
   */
  static boolean isWorthCollecting(long used, long left) {
    return used > 2 * left + LITTLE;
  }

  /** Returns the warning to log, only once until heap usage has dropped again. */
  Optional<String> warning(long used, long most) {
    boolean much = most > 0 && used > MUCH * most;
    boolean tells = much && !told;
    told = much || (told && used > ENOUGH_LESS * most);
    return tells
        ? Optional.of(
            ("event=heap-nearly-full used=%dMB limit=%dMB: the API server will soon reject new"
                    + " objects, and a process exits when its heap is full; add memory to the host,"
                    + " set a larger -Xmx in KONTIKI_JVM_OPTIONS, or delete objects")
                .formatted(used / MB, most / MB))
        : Optional.empty();
  }
}
