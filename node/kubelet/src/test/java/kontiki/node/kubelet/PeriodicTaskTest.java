package kontiki.node.kubelet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
  @Test
  void loopContinuesAfterUnexpectedException() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(2);
    try (PeriodicTask rounds =
        new PeriodicTask(
            "defective",
            () -> {
              begun.countDown();
              throw new IllegalStateException("injected failure");
            })) {
      rounds.start();
      assertThat(begun.await(Duration.ofSeconds(30).toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
  }
}
