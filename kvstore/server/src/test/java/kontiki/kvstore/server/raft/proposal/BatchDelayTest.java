package kontiki.kvstore.server.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BatchDelayTest {
  private static final long MILLISECOND = 1_000_000;

  private final BatchDelay delay = new BatchDelay(ProposerLimits.DEFAULT);

  @Test
  void fewClientsNeverWait() {
    delay.sent(0);
    delay.applied(BatchDelay.MIN_REQUESTS - 2, 1, 4 * MILLISECOND);
    assertThat(delay.remainingNanos(1, 0, 4 * MILLISECOND)).isZero();
  }

  @Test
  void waitsUntilTheClientsOfTheLastEntryHaveSentAgain() {
    delay.sent(0);
    delay.applied(10, 6, 4 * MILLISECOND);
    assertThat(delay.remainingNanos(15, 0, 4 * MILLISECOND)).isEqualTo(2 * MILLISECOND);
    assertThat(delay.remainingNanos(16, 0, 4 * MILLISECOND)).isZero();
    assertThat(delay.remainingNanos(15, 0, 7 * MILLISECOND)).isZero();
  }

  @Test
  void waitIsBoundedInTimeAndBatchSize() {
    long now = 5_000 * MILLISECOND;
    delay.sent(0);
    delay.applied(500, 0, now);
    assertThat(delay.remainingNanos(63, 0, now)).isEqualTo(BatchDelay.MAX_DELAY.toNanos());
    assertThat(delay.remainingNanos(64, 0, now)).isZero();
    assertThat(delay.remainingNanos(2, ProposerLimits.DEFAULT.maxBatchBytes(), now)).isZero();
  }

  @Test
  void sendingEndsTheWait() {
    delay.sent(0);
    delay.applied(10, 6, 4 * MILLISECOND);
    delay.sent(4 * MILLISECOND);
    assertThat(delay.remainingNanos(1, 0, 4 * MILLISECOND)).isZero();
  }
}
