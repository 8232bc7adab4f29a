package kontiki.kvstore.server.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import kontiki.kvstore.server.raft.MemberProgress;
import kontiki.kvstore.server.raft.health.HealthEvaluator.Sample;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests a member of a cluster of three, with an election timeout of one second. */
class HealthEvaluatorTest {
  private static final long MILLIS = 1_000_000;
  private static final MemberProgress FAST = other(10, 2);
  private static final MemberProgress UNFIT = new MemberProgress(10, false, true, false, 0);

  private final HealthEvaluator evaluator = new HealthEvaluator(Duration.ofSeconds(1));

  @Test
  void diskIsSlowAfterOneTimeoutOrIfItCrawls() {
    assertThat(evaluate(disk(1000, 100), FAST, FAST)).isNull();
    assertThat(evaluate(disk(1001, 0), FAST, FAST)).isEqualTo(HealthProblem.SLOW_DISK);
    assertThat(evaluate(disk(0, 101), FAST, FAST)).isEqualTo(HealthProblem.SLOW_DISK);
  }

  @Test
  void othersMustBeAMuchFasterMajority() {
    Sample stalled = disk(4000, 0);
    assertThat(evaluate(stalled, FAST)).isNull();
    assertThat(evaluate(stalled, FAST, UNFIT)).isNull();
    assertThat(evaluate(stalled, FAST, other(10, 1000))).isNull();
    assertThat(evaluate(stalled, FAST, other(10, 999))).isEqualTo(HealthProblem.SLOW_DISK);
  }

  @Test
  void fullDiskCountsOnlyIfTheOthersHaveSpace() {
    Sample full = new Sample(0, 10, 10, 0, 0, 0, true);
    assertThat(evaluate(full, FAST, UNFIT)).isNull();
    assertThat(evaluate(full, FAST, FAST)).isEqualTo(HealthProblem.FULL_DISK);
  }

  @Test
  void lateWakeUpsCountOnlyIfTheOthersHaveNone() {
    Sample starved = new Sample(0, 10, 10, 0, 0, 300 * MILLIS, false);
    assertThat(evaluate(starved, FAST, other(10, 200))).isNull();
    assertThat(evaluate(starved, FAST, FAST)).isEqualTo(HealthProblem.SLOW_CPU);
  }

  @Test
  void applyIsStuckOneTimeoutAfterTheCommit() {
    assertThat(evaluator.isSuspect(applying(0))).isFalse();
    assertThat(evaluate(applying(200), FAST, FAST)).isNull();
    assertThat(evaluate(applying(1000), FAST, FAST)).isNull();
    assertThat(evaluate(applying(1100), FAST, FAST)).isEqualTo(HealthProblem.SLOW_APPLY);
  }

  @Test
  void entryThatIsSlowEverywhereIsNoProblem() {
    for (long millis = 0; millis <= 200_000; millis += 100) {
      MemberProgress other = other(millis < 50_000 ? 9 : 10, 2);
      assertThat(evaluate(applying(millis), other, other)).isNull();
    }
    assertThat(evaluate(applying(200_100), FAST, FAST)).isEqualTo(HealthProblem.SLOW_APPLY);
  }

  @Test
  void memberIsUnreachableOnlyForAMajority() {
    MemberProgress cutOff = new MemberProgress(10, false, false, true, 0);
    assertThat(evaluator.evaluate(disk(0, 0), List.of(cutOff, FAST), 2)).isNull();
    assertThat(evaluator.evaluate(disk(0, 0), List.of(cutOff, cutOff), 2))
        .isEqualTo(HealthProblem.UNREACHABLE);
  }

  /** Like the monitor, compares only a member that is suspect. */
  private @Nullable HealthProblem evaluate(Sample own, MemberProgress... others) {
    return evaluator.isSuspect(own) ? evaluator.evaluate(own, List.of(others), 2) : null;
  }

  private static Sample disk(long blockedMillis, long syncMillis) {
    return new Sample(0, 10, 10, blockedMillis * MILLIS, syncMillis * MILLIS, 0, false);
  }

  private static Sample applying(long millis) {
    return new Sample(millis * MILLIS, 10, 9, 0, 0, 0, false);
  }

  private static MemberProgress other(long applied, long delayMillis) {
    return new MemberProgress(applied, false, false, false, delayMillis * MILLIS);
  }
}
