package kontiki.kvstore.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  @Test
  void reportsSuppressedLinesInNextLine() {
    LogRateLimiter budget = new LogRateLimiter(2);
    long start = Long.MAX_VALUE - SECOND; // The counter may wrap around at any time.
    assertThat(budget.tryAcquire(start)).isZero();
    assertThat(budget.tryAcquire(start + 1)).isZero();
    assertThat(budget.tryAcquire(start + 2)).isEqualTo(-1);
    assertThat(budget.tryAcquire(start + SECOND - 1)).isEqualTo(-1);
    assertThat(budget.tryAcquire(start + SECOND)).isEqualTo(2);
    assertThat(budget.tryAcquire(start + SECOND + 1)).isZero();
    assertThat(budget.tryAcquire(start + SECOND + 2)).isEqualTo(-1);
  }
}
