package kontiki.kvstore.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderTenureTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final LeaderTenure tenure = new LeaderTenure(Duration.ofSeconds(5));

  @Test
  void countsFromBecomingLeader() {
    assertThat(tenure.isLongEnough(100 * SECOND)).isFalse();
    tenure.update(true, 100 * SECOND);
    tenure.update(true, 104 * SECOND);
    assertThat(tenure.isLongEnough(104 * SECOND)).isFalse();
    assertThat(tenure.isLongEnough(105 * SECOND)).isTrue();
  }

  @Test
  void resetsInNextTerm() {
    tenure.update(true, 0);
    tenure.update(false, 9 * SECOND);
    assertThat(tenure.isLongEnough(9 * SECOND)).isFalse();
    tenure.update(true, 10 * SECOND);
    assertThat(tenure.isLongEnough(14 * SECOND)).isFalse();
    assertThat(tenure.isLongEnough(15 * SECOND)).isTrue();
  }

  @Test
  void zeroMinimumAlwaysPasses() {
    assertThat(new LeaderTenure(Duration.ZERO).isLongEnough(0)).isTrue();
  }
}
