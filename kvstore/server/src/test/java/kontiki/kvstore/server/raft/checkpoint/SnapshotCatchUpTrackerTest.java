package kontiki.kvstore.server.raft.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotCatchUpTrackerTest {
  private static final long MEMBER = 7;
  private static final long CAUGHT_UP_INDEX = 100;

  private final SnapshotCatchUpTracker tracker = new SnapshotCatchUpTracker(() -> this.now);
  private final List<Long> finished = new ArrayList<>();
  private long now;

  @Test
  void retainsLogUntilMemberCatchesUp() {
    assertThat(isNeeded(0)).isFalse();
    tracker.recordActivity(MEMBER, false);
    assertThat(isNeeded(CAUGHT_UP_INDEX))
        .as("the member has not fetched the whole snapshot")
        .isTrue();
    tracker.recordActivity(MEMBER, true);
    assertThat(isNeeded(CAUGHT_UP_INDEX - 1)).isTrue();
    assertThat(finished).isEmpty();
    assertThat(isNeeded(CAUGHT_UP_INDEX)).isFalse();
    assertThat(finished).containsExactly(MEMBER);
  }

  @Test
  void retainsLogAgainForSecondFetch() {
    tracker.recordActivity(MEMBER, true);
    tracker.recordActivity(MEMBER, false);
    assertThat(isNeeded(CAUGHT_UP_INDEX)).isTrue();
  }

  @Test
  void dropsInactiveMember() {
    for (int i = 0; i < 3; i++) {
      now += SnapshotCatchUpTracker.INACTIVITY_TIMEOUT.toNanos();
      tracker.recordActivity(MEMBER, false);
      assertThat(isNeeded(0)).isTrue();
    }
    tracker.recordActivity(MEMBER, true);
    for (int committed = 1; committed < 4; committed++) {
      now += SnapshotCatchUpTracker.INACTIVITY_TIMEOUT.toNanos();
      assertThat(isNeeded(committed)).as("the member is catching up").isTrue();
    }
    now += SnapshotCatchUpTracker.INACTIVITY_TIMEOUT.toNanos() + 1;
    assertThat(isNeeded(3)).isFalse();
    assertThat(finished).containsExactly(MEMBER);
  }

  private boolean isNeeded(long committed) {
    return tracker.needLog(
        CAUGHT_UP_INDEX, member -> member == MEMBER ? committed : 0, finished::add);
  }
}
