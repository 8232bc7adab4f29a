package kontiki.kvstore.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AppendDelayTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long MAX = AppendDelay.MAX_DELAY.toNanos();

  private final List<AppendDelay> followers = new ArrayList<>();

  private AppendDelay follower(long roundTripMillis, boolean voter) {
    AppendDelay follower = new AppendDelay();
    follower.sent(1, true, voter, 0);
    follower.acknowledged(roundTripMillis * MILLISECOND, 0);
    followers.add(follower);
    return follower;
  }

  @Test
  void onlyTheFastestQuorumGetsEntriesAtOnce() {
    for (long millis : List.of(5L, 1L, 6L, 2L)) {
      var _ = follower(millis, true);
    }
    assertThat(followers)
        .extracting(follower -> follower.remainingNanos(followers, 2, 0))
        .containsExactly(MAX, 0L, MAX, 0L);
  }

  @Test
  void amongSimilarFollowersTheOneAheadGoesFirst() {
    AppendDelay ahead = follower(3, true);
    AppendDelay other = follower(2, true);
    assertThat(ahead.remainingNanos(followers, 1, 0)).isZero();
    ahead.sent(2, true, true, 0);
    assertThat(other.remainingNanos(followers, 1, 0)).isEqualTo(MAX);
  }

  @Test
  void delayEndsEvenIfNewEntriesKeepArriving() {
    var _ = follower(1, true);
    AppendDelay slow = follower(3, true);
    assertThat(slow.remainingNanos(followers, 1, 0)).isEqualTo(MAX);
    assertThat(slow.remainingNanos(followers, 1, MAX - 1)).isEqualTo(1);
    assertThat(slow.remainingNanos(followers, 1, MAX)).isZero();
  }

  @Test
  void followerThatIsCatchingUpIsNotDelayedAgain() {
    follower(1, true).sent(1_000, true, true, 2 * MAX);
    AppendDelay behind = follower(3, true);
    assertThat(behind.remainingNanos(followers, 1, 0)).isEqualTo(MAX);
    behind.sent(100, false, true, MAX);
    assertThat(behind.remainingNanos(followers, 1, MAX)).isZero();
    behind.sent(1_000, true, true, MAX);
    assertThat(behind.remainingNanos(followers, 1, MAX)).isEqualTo(MAX);
  }

  @Test
  void stalledOrFailedFollowerIsNotWaitedFor() {
    AppendDelay fast = follower(1, true);
    AppendDelay slow = follower(2, true);
    fast.sent(2, true, true, 0);
    assertThat(slow.remainingNanos(followers, 1, 3 * MILLISECOND)).isZero();
    fast.acknowledged(0, 3 * MILLISECOND);
    assertThat(slow.remainingNanos(followers, 1, 3 * MILLISECOND)).isPositive();
    fast.failed();
    assertThat(slow.remainingNanos(followers, 1, 3 * MILLISECOND)).isZero();
  }

  @Test
  void learnerDoesNotCountTowardsTheQuorum() {
    AppendDelay learner = follower(1, false);
    AppendDelay voter = follower(3, true);
    assertThat(voter.remainingNanos(followers, 1, 0)).isZero();
    assertThat(learner.remainingNanos(followers, 1, 0)).isEqualTo(MAX);
  }

  @Test
  void someQuorumIsNeverDelayed() {
    Random random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      followers.clear();
      int needed = 1 + random.nextInt(3);
      for (int i = 0; i < 2 * needed; i++) {
        AppendDelay follower = follower(random.nextInt(4), true);
        follower.sent(random.nextInt(3), true, true, -random.nextInt(3) * MILLISECOND);
        if (random.nextInt(5) == 0) {
          follower.failed();
        }
      }
      assertThat(followers)
          .filteredOn(follower -> follower.remainingNanos(followers, needed, 0) == 0)
          .hasSizeGreaterThanOrEqualTo(needed);
    }
  }
}
