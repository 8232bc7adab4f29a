package kontiki.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import kontiki.chaos.checker.CheckerVerdict;
import org.junit.jupiter.api.Test;

class WritePausesTest {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private long millis;
  private final WritePauses pauses = new WritePauses(() -> millis * 1_000_000);

  private void step(long at, String step) {
    millis = at;
    pauses.onStep(step);
  }

  private void writes(long... times) {
    for (long at : times) {
      millis = at;
      pauses.onWrite();
    }
  }

  @Test
  void rejectsPauseThatContinuesAfterTheFaultIsReverted() {
    step(1_000, "stalled-disk-leader m1");
    writes(1_100);
    step(3_000, "heal-disk m1");
    writes(4_200, 4_300);
    assertThat(pauses.check(LIMIT))
        .isInstanceOfSatisfying(
            CheckerVerdict.Invalid.class,
            invalid ->
                assertThat(invalid.evidence())
                    .containsExactly("3.10 s from 1.1 s, after stalled-disk-leader m1"));
  }

  @Test
  void countsPauseThatLastsUntilTheNextFault() {
    step(1_000, "kill m1");
    step(5_000, "kill-all m1,m2,m3");
    assertThat(pauses.check(LIMIT)).isInstanceOf(CheckerVerdict.Invalid.class);
  }

  @Test
  void reportsButAcceptsLongPauseWithoutMajority() {
    step(9_000, "kill-all m1,m2,m3");
    writes(20_000);
    assertThat(pauses.check(LIMIT)).isInstanceOf(CheckerVerdict.Undecided.class);
    step(21_000, "kill m2");
    writes(24_000);
    assertThat(pauses.check(LIMIT)).isInstanceOf(CheckerVerdict.Valid.class);
    assertThat(pauses.lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("kill ").endsWith("worst 3.00 s, mean 3.00 s"),
            line -> assertThat(line).contains("kill-all", "worst 11.00 s", "(not checked)"));
  }
}
