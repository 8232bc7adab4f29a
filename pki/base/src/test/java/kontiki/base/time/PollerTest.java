package kontiki.base.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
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

  @Test
  void retryThrowsTheFirstLastingErrorOrTheLastOneAfterTheTimeout() throws Exception {
    var seconds = new AtomicLong();
    var poller =
        new Poller(
            () -> Instant.ofEpochSecond(seconds.get()), Duration.ofSeconds(9), Duration.ZERO);
    Poller.Attempt<Long, IOException> attempt =
        () -> {
          if (seconds.incrementAndGet() == 3) {
            return seconds.get();
          }
          throw new IOException("at " + seconds);
        };

    assertThat(poller.retry(attempt, _ -> true)).isEqualTo(3);
    assertThatThrownBy(() -> poller.retry(attempt, _ -> seconds.get() != 5)).hasMessage("at 5");
    assertThatThrownBy(() -> poller.retry(attempt, _ -> true)).hasMessage("at 9");
  }

  @Test
  void derivedDeadlinesCountFromTheRemainingTime() {
    var nanos = new AtomicLong(Long.MAX_VALUE - 5);
    Deadline deadline = Deadline.after(nanos::get, Duration.ofNanos(100));
    nanos.addAndGet(20);

    assertThat(deadline.halfway().remaining()).hasNanos(40);
    assertThat(Deadline.NONE.orEarlier(deadline)).isSameAs(deadline);
    nanos.addAndGet(81);
    assertThatThrownBy(() -> deadline.check("the copy")).hasMessage("the copy timed out");
  }
}
