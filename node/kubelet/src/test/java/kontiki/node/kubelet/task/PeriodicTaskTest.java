package kontiki.node.kubelet.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeriodicTaskTest {
  @ParameterizedTest
  @CsvSource({"10000,23000,7000", "10000,30000,10000", "250,23000,250", "0,23000,0"})
  void onlyTasksWithSharedPeriodRunTogether(long delay, long uptime, long expected) {
    assertThat(PeriodicTask.aligned(Duration.ofMillis(delay), Duration.ofMillis(uptime)))
        .hasMillis(expected);
  }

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
