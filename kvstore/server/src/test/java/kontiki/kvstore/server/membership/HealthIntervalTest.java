package kontiki.kvstore.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HealthIntervalTest {
  @Test
  void startsWithFirstLeaderAndSurvivesElections() {
    HealthInterval interval = new HealthInterval(Duration.ofNanos(50));
    interval.update(false, 0);
    assertThat(interval.hasElapsed(100)).isFalse();
    interval.update(true, 100);
    assertThat(interval.hasElapsed(149)).isFalse();
    interval.update(false, 120);
    interval.update(true, 140);
    assertThat(interval.hasElapsed(150)).isTrue();
  }

  @Test
  void zeroLengthDisablesCheck() {
    assertThat(new HealthInterval(Duration.ZERO).hasElapsed(0)).isTrue();
  }
}
