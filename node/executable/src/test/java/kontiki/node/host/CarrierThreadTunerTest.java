package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class CarrierThreadTunerTest {
  private static final int STUCK_THREADS = 5;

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
      while (running.getCount() > 0 && !Thread.currentThread().isInterrupted()) {
        tuner.adjust();
      }
      tuner.adjust();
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
