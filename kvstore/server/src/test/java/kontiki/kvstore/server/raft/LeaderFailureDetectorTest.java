package kontiki.kvstore.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests when a member campaigns because the leader's address refuses connections. */
class LeaderFailureDetectorTest {
  private static final long LEADER = 3;
  private static final LeaderFailureDetector.Limits LIMITS =
      new LeaderFailureDetector.Limits(
          Duration.ofMillis(1), 3, Duration.ofSeconds(60), Duration.ofMillis(1), 2);

  private final FakeCluster members = new FakeCluster();
  private final LeaderFailureDetector detector =
      new LeaderFailureDetector(members, LIMITS, Runnable::run);

  @Test
  void campaignsWhenMajorityIsRefusedAndRetriesWithoutLeader() {
    members.afterElection.add(new RaftStatus(8, 0, 2, false));
    detector.connectionClosed();
    assertThat(members.campaigns).containsExactly(new Campaign(LEADER, 7), new Campaign(LEADER, 8));
  }

  @Test
  void campaignsOnlyOnceAfterWinning() {
    members.afterElection.add(new RaftStatus(8, 2, 2, true));
    detector.connectionClosed();
    assertThat(members.campaigns).containsExactly(new Campaign(LEADER, 7));
  }

  @Test
  void probesAgainWhileLeaderClosesSockets() {
    members.afterElection.add(new RaftStatus(8, 2, 2, true));
    members.listens = 2;
    detector.connectionClosed();
    assertThat(members.campaigns).hasSize(1);
  }

  @Test
  void partitionedMemberDoesNotCampaign() {
    members.othersAreRefused = false;
    detector.connectionClosed();
    assertThat(members.probes).isEqualTo(LIMITS.probes());
    assertThat(members.campaigns).isEmpty();
  }

  @Test
  void doesNotCampaignWhileLeaderListens() {
    members.listens = LIMITS.probes();
    detector.connectionClosed();
    assertThat(members.probes).isEqualTo(LIMITS.probes());
    assertThat(members.campaigns).isEmpty();
  }

  @Test
  @Timeout(60)
  void doesNotWaitForMemberThatHasJustStarted() {
    members.cold = 1;
    Duration hour = Duration.ofHours(1);
    new LeaderFailureDetector(
            members, new LeaderFailureDetector.Limits(hour, 1, hour, hour, 1), Runnable::run)
        .connectionClosed();
    assertThat(members.campaigns).hasSize(1);
  }

  @Test
  void leaderDoesNotProbe() {
    members.role = new RaftStatus(7, 2, 2, true);
    detector.connectionClosed();
    assertThat(members.probes).isZero();
  }

  @Test
  void doesNotDisruptAnotherElection() {
    members.electedBeforeItsTurn = new RaftStatus(8, 1, 2, false);
    detector.connectionClosed();
    assertThat(members.probes).isEqualTo(1);
    assertThat(members.campaigns).isEmpty();
  }

  @Test
  void probesAfterEveryClosedConnection() {
    members.listens = 2 * LIMITS.probes();
    detector.connectionClosed();
    detector.connectionClosed();
    assertThat(members.probes).isEqualTo(2 * LIMITS.probes());
  }

  private record Campaign(long leader, long term) {}

  /** Members 1, 2 (this member) and 3 (the leader). */
  private static final class FakeCluster implements LeaderFailureDetector.Cluster {
    private final List<Campaign> campaigns = new ArrayList<>();
    private final Deque<RaftStatus> afterElection = new ArrayDeque<>();
    private RaftStatus role = new RaftStatus(7, LEADER, 2, false);
    private RaftStatus electedBeforeItsTurn;
    private boolean othersAreRefused = true;
    private int listens;
    private long cold;
    private int probes;

    @Override
    public RaftStatus role() {
      return role;
    }

    @Override
    public Collection<Long> others() {
      return List.of(1L, LEADER);
    }

    @Override
    public boolean refusesConnections(long member) {
      assertThat(member).isEqualTo(LEADER);
      probes++;
      return probes > listens;
    }

    @Override
    public CompletableFuture<Boolean> refusesConnectionsFrom(long other, long member) {
      assertThat(other).isEqualTo(1);
      assertThat(member).isEqualTo(LEADER);
      if (electedBeforeItsTurn != null) {
        role = electedBeforeItsTurn;
      }
      return CompletableFuture.completedFuture(othersAreRefused);
    }

    @Override
    public boolean isCold(long member) {
      return member == cold;
    }

    @Override
    public void campaign(long leader, long term) {
      campaigns.add(new Campaign(leader, term));
      if (!afterElection.isEmpty()) {
        role = afterElection.remove();
      }
    }
  }
}
