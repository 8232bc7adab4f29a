package kontiki.kvstore.server.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LatencyTrackerTest {
  private static final long SECOND = 1_000_000_000;

  private final LatencyTracker tracker = new LatencyTracker(() -> this.now);
  private long now = 100 * SECOND;

  @Test
  void unfinishedWorkCountsWithItsAge() {
    tracker.begin();
    now += 5 * SECOND;
    assertThat(tracker.runningNanos()).isEqualTo(5 * SECOND);
    assertThat(tracker.worstNanos()).isEqualTo(5 * SECOND);
    tracker.finish();
    tracker.record(1);
    assertThat(tracker.runningNanos()).isZero();
    assertThat(tracker.worstNanos()).as("a fast write hides no stall").isEqualTo(5 * SECOND);
    now += 2 * SECOND;
    assertThat(tracker.worstNanos()).isOne();
  }

  @Test
  void typicalLatencyNeedsSeveralSlowOperationsAndExpires() {
    tracker.record(SECOND);
    tracker.record(SECOND);
    assertThat(tracker.typicalNanos()).isZero();
    tracker.record(SECOND);
    assertThat(tracker.typicalNanos()).isEqualTo(SECOND);
    now += 10 * SECOND;
    assertThat(tracker.typicalNanos()).isZero();
  }

  /** Otherwise two members with the same history could each find the other faster. */
  @Test
  void worstLatencyIsNeverBelowTheTypicalOne() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 10_000; i++) {
      if (random.nextBoolean()) {
        tracker.record(random.nextLong(2 * SECOND));
      }
      now += random.nextLong(8 * SECOND);
      assertThat(tracker.worstNanos()).isGreaterThanOrEqualTo(tracker.typicalNanos());
    }
  }
}
