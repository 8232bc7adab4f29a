package kontiki.kvstore.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Tests when member 2 of 3 campaigns because the leader, member 3, sends nothing. */
class LeaderTimeoutDetectorTest implements LeaderTimeoutDetector.Cluster {
  private final LeaderTimeoutDetector detector =
      new LeaderTimeoutDetector(this, Duration.ofSeconds(1));
  private Duration elapsed = Duration.ofMillis(300);
  private BooleanSupplier vote = () -> true;
  private boolean cold;
  private long campaignedAtMillis;

  @Test
  void campaignsAfterTimeoutAndTurnOfLowerId() {
    poll(2);
    assertThat(campaignedAtMillis).isEqualTo(1080);
  }

  @Test
  void memberThatHasJustStartedGoesLast() {
    cold = true;
    poll(2);
    assertThat(campaignedAtMillis).isEqualTo(1160);
  }

  @Test
  void waitsUntilMajorityHasLostLeader() {
    vote = () -> elapsed.toMillis() >= 1500;
    poll(100);
    assertThat(campaignedAtMillis).isEqualTo(1500);
  }

  @Test
  void leaderThatReturnsDuringPreVoteStays() {
    vote =
        () -> {
          elapsed = Duration.ofMillis(1);
          return true;
        };
    poll(10);
    assertThat(campaignedAtMillis).isZero();
  }

  private void poll(int times) {
    for (int i = 0; i < times && campaignedAtMillis == 0; i++) {
      Duration wait = detector.poll();
      elapsed = elapsed.plus(wait);
    }
  }

  @Override
  public RaftStatus role() {
    return new RaftStatus(7, 3, 2, false);
  }

  @Override
  public Collection<Long> others() {
    return List.of(1L, 3L);
  }

  @Override
  public Duration sinceLastContact() {
    return elapsed;
  }

  @Override
  public boolean isCold(long member) {
    return cold;
  }

  @Override
  public CompletableFuture<Boolean> preVote(long member, long term) {
    return CompletableFuture.completedFuture(vote.getAsBoolean());
  }

  @Override
  public void campaign(long leader, long term) {
    campaignedAtMillis = elapsed.toMillis();
  }
}
