package kontiki.kvstore.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.server.raft.MemberProgress;
import org.junit.jupiter.api.Test;

/** Tests the choice of a stopping leader's successor. */
class LeadershipTransferTest {
  private static final MemberProgress WARM = new MemberProgress(1000, false, false, false, 0);
  private static final MemberProgress COLD = new MemberProgress(1000, true, false, false, 0);
  private static final MemberProgress BEHIND = new MemberProgress(1, false, false, false, 0);
  private static final MemberProgress UNFIT = new MemberProgress(1000, false, true, false, 0);

  @Test
  void prefersUpToDateAndThenWarmMember() {
    assertThat(choose(COLD, WARM)).isEqualTo(1);
    assertThat(choose(BEHIND, COLD)).isEqualTo(1);
    assertThat(choose(UNFIT, COLD)).isEqualTo(1);
    assertThat(choose(null, COLD)).isEqualTo(1);
    assertThat(choose(BEHIND, BEHIND)).isZero();
  }

  /** A null member never responds. */
  private static long choose(MemberProgress... members) {
    return LeadershipTransfer.choose(
        List.of(0L, 1L),
        1000,
        id ->
            members[(int) id] == null
                ? new CompletableFuture<>()
                : CompletableFuture.completedFuture(members[(int) id]));
  }
}
