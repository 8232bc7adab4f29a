package kontiki.base.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class PollerTest {
  @Test
  void onlyTheMonotonicClockEndsTheWait() throws InterruptedException {
    var wall = new AtomicReference<>(Instant.EPOCH);
    var monotonic = new AtomicReference<>(Instant.EPOCH);
    var poller =
        new Poller(
            new MonotonicClock.Pair(wall::get, monotonic::get),
            Duration.ofMinutes(1),
            Duration.ZERO);

    wall.set(Instant.EPOCH.plusSeconds(3600));
    monotonic.set(Instant.EPOCH.plusSeconds(59));
    assertThat(poller.pause()).isTrue();
    monotonic.set(Instant.EPOCH.plusSeconds(60));
    assertThat(poller.pause()).isFalse();
  }

  @Test
  void awaitChecksUntilTheConditionHoldsOrTheTimeoutExpires() throws InterruptedException {
    var seconds = new AtomicLong();
    var poller =
        new Poller(
            () -> Instant.ofEpochSecond(seconds.get()), Duration.ofSeconds(5), Duration.ZERO);

    assertThat(poller.await(() -> seconds.incrementAndGet() == 3)).isTrue();
    assertThat(poller.isExpired()).isFalse();
    assertThat(poller.await(() -> seconds.incrementAndGet() == 9)).isFalse();
    assertThat(seconds).hasValue(5);
    assertThat(poller.isExpired()).isTrue();
  }

  @Test
  void aConditionIsCheckedEvenWithoutTime() {
    assertThat(Poller.until(Duration.ZERO, () -> true)).isTrue();
    assertThat(Poller.until(Duration.ZERO, () -> false)).isFalse();
  }

  @Test
  void anInterruptEndsTheWaitAndStaysSet() {
    Thread.currentThread().interrupt();
    boolean isMet = Poller.until(Duration.ofDays(1), () -> false);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(isMet).isFalse();
  }
}
