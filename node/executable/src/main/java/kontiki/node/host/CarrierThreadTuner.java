package kontiki.node.host;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Runs virtual threads on one carrier thread per CPU, and adds carriers while those are stuck.
 *
 * <p>With more carriers than CPUs, nearly every task wakes a thread, which costs a busy control
 * plane a fifth of its CPU time. But a virtual thread keeps its carrier while it computes, reads a
 * file or waits for a class to be initialized, so a few carriers can starve or deadlock.
 */
final class CarrierThreadTuner {
  /** Enables the tuner. It suits components that rarely block on files or child processes. */
  static final String PROPERTY = "kontiki.tuneCarriers";

  /** The upper limit, which a process without a tuner always uses. */
  static final int MAX_CARRIERS = Math.max(32, Runtime.getRuntime().availableProcessors());

  /** The interval between checks, and how long a new virtual thread may wait for a carrier. */
  private static final Duration PERIOD = Duration.ofMillis(200);

  /** The interval after a check that found no running virtual thread. */
  private static final Duration IDLE_PERIOD = Duration.ofSeconds(1);

  private final VirtualThreadSchedulerMXBean scheduler =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private final int carriers;

  CarrierThreadTuner(int carriers) {
    this.carriers = carriers;
  }

  /** Starts a thread that tunes this process until it exits. */
  static void start() {
    int cpus = Runtime.getRuntime().availableProcessors();
    Thread.ofPlatform()
        .name("carrier-tuner")
        .daemon()
        .start(() -> new CarrierThreadTuner(cpus).run());
  }

  private void run() {
    try {
      while (true) {
        adjust();
        Thread.sleep(scheduler.getMountedVirtualThreadCount() == 0 ? IDLE_PERIOD : PERIOD);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void adjust() throws InterruptedException {
    int limit = scheduler.getParallelism();
    int busy = scheduler.getMountedVirtualThreadCount();
    if (busy < limit) {
      scheduler.setParallelism(Math.max(carriers, busy + 1));
    } else if (!startProbe().await(PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
      scheduler.setParallelism(Math.min(2 * limit, MAX_CARRIERS));
      // The scheduler applies a higher limit only when it gets a task for an empty queue.
      startProbe();
    }
  }

  /**
   * Starts a virtual thread that opens the latch. A carrier serves one of the scheduler's queues
   * until it is empty, so a task in that queue runs while all others starve. The queue depends on
   * the submitting thread, so each probe uses a new one.
   */
  private static CountDownLatch startProbe() {
    CountDownLatch ran = new CountDownLatch(1);
    Thread.ofPlatform().daemon().start(() -> Thread.startVirtualThread(ran::countDown));
    return ran;
  }
}
