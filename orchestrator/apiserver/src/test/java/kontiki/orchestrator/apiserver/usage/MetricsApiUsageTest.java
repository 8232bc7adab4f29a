package kontiki.orchestrator.apiserver.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Which samples and time window the usage is computed from. */
class MetricsApiUsageTest {
  private static final Instant START = Instant.parse("2026-01-02T03:00:00Z");
  private static final long SECOND = 1_000_000_000;

  private static UsageSample sample(long startedAfter, long seenAfter, long cpuSeconds) {
    return new UsageSample(
        START.plusSeconds(seenAfter),
        START.plusSeconds(startedAfter),
        cpuSeconds * SECOND,
        seenAfter * 1024);
  }

  @Test
  void usageIsDeltaBetweenSamples() {
    MetricsApiUsage usage = MetricsApiUsage.between(sample(0, 100, 50), sample(0, 120, 55));
    assertThat(usage)
        .isEqualTo(
            new MetricsApiUsage(
                START.plusSeconds(120), Duration.ofSeconds(20), SECOND / 4, 120 * 1024));
    assertThat(usage.toResourceList()).hasToString("{\"cpu\":\"250000000n\",\"memory\":\"120Ki\"}");
  }

  @Test
  void newContainerIsMeasuredFromItsStart() {
    MetricsApiUsage fresh =
        new MetricsApiUsage(START.plusSeconds(120), Duration.ofSeconds(10), SECOND / 2, 120 * 1024);
    assertThat(MetricsApiUsage.between(null, sample(110, 120, 5))).isEqualTo(fresh);
    assertThat(MetricsApiUsage.between(sample(0, 100, 2), sample(110, 120, 5))).isEqualTo(fresh);
  }

  @Test
  void decreasedCounterIsTreatedAsReset() {
    assertThat(MetricsApiUsage.between(sample(0, 100, 50), sample(0, 120, 30)))
        .extracting(MetricsApiUsage::window)
        .isEqualTo(Duration.ofSeconds(120));
  }

  @Test
  void zeroLengthWindowHasNoUsage() {
    assertThat(MetricsApiUsage.between(sample(0, 100, 50), sample(0, 100, 50))).isNull();
    assertThat(MetricsApiUsage.between(null, sample(100, 100, 0))).isNull();
  }
}
