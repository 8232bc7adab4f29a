package kontiki.orchestrator.apiserver.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Which samples and time window the usage is computed from. */
class UsageTest {
  private static final Instant START = Instant.parse("2026-01-02T03:00:00Z");
  private static final long SECOND = 1_000_000_000;

  private static Sample sample(long startedAfter, long seenAfter, long cpuSeconds) {
    return new Sample(
        START.plusSeconds(seenAfter),
        START.plusSeconds(startedAfter),
        cpuSeconds * SECOND,
        seenAfter * 1024);
  }

  @Test
  void isWhatCameInBetween() {
    Usage usage = Usage.between(sample(0, 100, 50), sample(0, 120, 55));
    assertThat(usage)
        .isEqualTo(
            new Usage(START.plusSeconds(120), Duration.ofSeconds(20), SECOND / 4, 120 * 1024));
    assertThat(usage.amounts()).hasToString("{\"cpu\":\"250000000n\",\"memory\":\"120Ki\"}");
  }

  @Test
  void whatIsNewIsWatchedFromItsStart() {
    Usage fresh = new Usage(START.plusSeconds(120), Duration.ofSeconds(10), SECOND / 2, 120 * 1024);
    assertThat(Usage.between(null, sample(110, 120, 5))).isEqualTo(fresh);
    assertThat(Usage.between(sample(0, 100, 2), sample(110, 120, 5))).isEqualTo(fresh);
  }

  @Test
  void aCounterThatWentBackBeganAnew() {
    assertThat(Usage.between(sample(0, 100, 50), sample(0, 120, 30)))
        .extracting(Usage::window)
        .isEqualTo(Duration.ofSeconds(120));
  }

  @Test
  void nothingIsSaidOfAMoment() {
    assertThat(Usage.between(sample(0, 100, 50), sample(0, 100, 50))).isNull();
    assertThat(Usage.between(null, sample(100, 100, 0))).isNull();
  }
}
