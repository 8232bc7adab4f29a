package kontiki.orchestrator.client.internal.flowcontrol;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventSpamFilterTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  private final EventSpamFilter filter = new EventSpamFilter();

  @Test
  void allowsBurstThenOnePerInterval() {
    assertThat(acquiredCount("a", NOON, 100)).isEqualTo(EventSpamFilter.BURST);
    Instant later = NOON.plus(EventSpamFilter.REFILL_INTERVAL);
    assertThat(acquiredCount("a", later.minusMillis(1), 100)).isZero();
    assertThat(acquiredCount("a", later, 100)).isOne();
  }

  @Test
  void limitsEachObjectIndependently() {
    assertThat(acquiredCount("a", NOON, 100)).isEqualTo(acquiredCount("b", NOON, 100));
  }

  @Test
  void idleTimeDoesNotRaiseBurst() {
    assertThat(acquiredCount("a", NOON, 100)).isEqualTo(EventSpamFilter.BURST);
    Instant nextYear = NOON.plus(EventSpamFilter.REFILL_INTERVAL.multipliedBy(100_000));
    assertThat(acquiredCount("a", nextYear, 100)).isEqualTo(EventSpamFilter.BURST);
  }

  private long acquiredCount(String object, Instant now, int tries) {
    return IntStream.range(0, tries).filter(_ -> filter.tryAcquire(object, now)).count();
  }
}
