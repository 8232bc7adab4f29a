package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class CarrierThreadTunerTest {
  private static final int STUCK_THREADS = 5;

  /** Enough that one of them shares any given queue of the scheduler. */
  private static final int SUBMITTERS = 256;

  @Test
  @Timeout(60)
  void addsACarrierIfOnlyTheTunersOwnQueueIsServed() throws Exception {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    int original = scheduler.getParallelism();
    CarrierThreadTuner tuner = new CarrierThreadTuner(1);
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch served = new CountDownLatch(SUBMITTERS);
    AtomicBoolean hasTuner = new AtomicBoolean();
    // The first submitter whose task runs shares the busy queue. It becomes the tuner.
    Callable<Void> submitter =
        () -> {
          Thread.startVirtualThread(served::countDown).join();
          if (!hasTuner.getAndSet(true)) {
            while (served.getCount() > 0 && !Thread.currentThread().isInterrupted()) {
              tuner.adjust();
            }
          }
          return null;
        };
    ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory());
    try {
      scheduler.setParallelism(1);
      var _ = threads.submit(() -> keepOneQueueFull(busy));
      busy.await();

      threads.invokeAll(Collections.nCopies(SUBMITTERS, submitter), 30, TimeUnit.SECONDS);

      assertThat(served.getCount()).as("starved tasks").isZero();
    } finally {
      threads.shutdownNow();
      threads.close();
      scheduler.setParallelism(original);
    }
  }

  /** Keeps about 100 ms of work in this thread's queue, until it is interrupted. */
  private static Void keepOneQueueFull(CountDownLatch busy) throws InterruptedException {
    Semaphore free = new Semaphore(20);
    while (true) {
      free.acquire();
      Thread.startVirtualThread(() -> {
        for (long start = System.nanoTime(); System.nanoTime() - start < 5_000_000; ) {
          Thread.onSpinWait();
        }
        busy.countDown();
        free.release();
      });
    }
  }

  @Test
  @Timeout(60)
  void addsCarriersOnlyWhileAllAreStuck() throws InterruptedException {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    int original = scheduler.getParallelism();
    CarrierThreadTuner tuner = new CarrierThreadTuner(2);
    CountDownLatch running = new CountDownLatch(STUCK_THREADS);
    AtomicBoolean isStuck = new AtomicBoolean(true);
    try {
      scheduler.setParallelism(2);
      for (int i = 0; i < STUCK_THREADS; i++) {
        Thread.startVirtualThread(() -> {
          running.countDown();
          while (isStuck.get()) {
            Thread.onSpinWait();
          }
        });
      }
      // Carriers that were still busy with an earlier test can exceed the limit.
      while ((running.getCount() > 0 || scheduler.getParallelism() <= STUCK_THREADS)
          && !Thread.currentThread().isInterrupted()) {
        tuner.adjust();
      }
      assertThat(scheduler.getParallelism()).isGreaterThan(STUCK_THREADS);

      isStuck.set(false);
      while (scheduler.getParallelism() > 2 && !Thread.currentThread().isInterrupted()) {
        tuner.adjust();
      }
      assertThat(scheduler.getParallelism()).isEqualTo(2);
    } finally {
      isStuck.set(false);
      scheduler.setParallelism(original);
    }
  }
}
