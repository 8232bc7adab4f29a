package kontiki.kvstore.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.AlarmResponse;
import kontiki.kvstore.mvcc.Applied.LeaseChange;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.LeaseCheckpoints;
import kontiki.kvstore.mvcc.LeaseTable.Lease;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.simulation.SimulatedProcess;
import kontiki.kvstore.server.simulation.SimulationClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LessorTest {
  private final SimulationClock clock = new SimulationClock(1);
  private final List<String> revoked = new ArrayList<>();
  private final CompletableFuture<Void> revocation = new CompletableFuture<>();
  private final List<Command> proposals = new ArrayList<>();
  private final List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
  private final Lessor lessor =
      new Lessor(
          new SimulatedProcess(clock),
          (lease, term) -> {
            revoked.add(lease + "@" + term);
            return revocation;
          },
          this::propose,
          true);

  private CompletableFuture<Outcome> propose(Command command, long term) {
    proposals.add(command);
    outcomes.add(new CompletableFuture<>());
    return outcomes.getLast();
  }

  private void commit() {
    outcomes.getLast().complete(new Outcome.Done(AlarmResponse.getDefaultInstance()));
    clock.advance(1);
  }

  private static Command checkpoint(long lease, long seconds) {
    return LeaseCheckpoints.command(Map.of(lease, seconds));
  }

  @Test
  void writesCheckpointsOnlyForLeasesThatAreNotRenewed() {
    lessor.promote(3, List.of(new Lease(1, 60), new Lease(2, 60)), Map.of());
    clock.advance(20_000);
    assertThat(lessor.renew(2)).isEqualTo(60);
    assertThat(lessor.checkpointRemoved(2)).isCompletedWithValue(true);
    clock.advance(10_001);
    commit();
    clock.advance(15_000);
    assertThat(proposals).containsExactly(checkpoint(1, 30), checkpoint(1, 15));
  }

  @Test
  void renewalWaitsUntilTheCheckpointIsRemovedAndRetriesIfThatFails() {
    lessor.promote(3, List.of(new Lease(1, 60)), Map.of(1L, 20L));
    assertThat(lessor.remainingMillis(1)).isEqualTo(20_000);
    clock.advance(10_001);
    assertThat(lessor.renew(1)).isEqualTo(60);
    clock.advance(1);
    assertThat(proposals).as("one at a time").containsExactly(checkpoint(1, 10));
    commit();
    assertThat(lessor.checkpointRemoved(1)).isNotDone();
    outcomes.getLast().complete(new Outcome.Refused(EtcdError.TIMEOUT));
    assertThat(lessor.checkpointRemoved(1)).isCompletedWithValue(false);
    assertThat(lessor.renew(1)).isEqualTo(60);
    clock.advance(1);
    commit();
    assertThat(lessor.checkpointRemoved(1)).isCompletedWithValue(true);
    assertThat(proposals).containsExactly(checkpoint(1, 10), checkpoint(1, 0), checkpoint(1, 0));
  }

  @Test
  void newLeaseDoesNotKeepTheCheckpointOfARevokedOneWithItsId() {
    lessor.promote(3, List.of(new Lease(1, 20)), Map.of());
    clock.advance(10_001);
    lessor.applied(List.of(new LeaseChange.Revoked(1), new LeaseChange.Granted(1, 600)));
    commit();
    assertThat(proposals).containsExactly(checkpoint(1, 10), checkpoint(1, 0));
  }

  @BeforeEach
  void start() {
    lessor.start();
  }

  @AfterEach
  void close() {
    lessor.close();
  }

  @Test
  void onlyLeaderTracksLeasesAndNewLeaderResetsTtls() {
    lessor.applied(List.of(new LeaseChange.Granted(1, 10)));
    assertThat(lessor.renew(1)).isZero();
    clock.advance(8_000);
    lessor.promote(3, List.of(new Lease(1, 10)), Map.of());
    assertThat(lessor.remainingMillis(1)).isEqualTo(10_000);
    lessor.demote();
    assertThat(lessor.remainingMillis(1)).isEqualTo(-1);
  }

  @Test
  void renewalResetsTtlUntilLeaseExpires() {
    lessor.promote(3, List.of(new Lease(1, 10)), Map.of());
    clock.advance(9_000);
    assertThat(lessor.renew(1)).isEqualTo(10);
    assertThat(lessor.remainingMillis(1)).isEqualTo(10_000);
    clock.advance(10_000);
    assertThat(lessor.renew(1)).isZero();
  }

  @Test
  void repeatsRevocationOnlyAfterItHasFailed() {
    lessor.promote(3, List.of(new Lease(1, 1)), Map.of());
    clock.advance(5_100);
    assertThat(revoked).hasSize(1);
    revocation.complete(null);
    clock.advance(500);
    assertThat(revoked).hasSize(2);
  }

  @Test
  void revokesLeaseWithReusedIdOnce() {
    lessor.promote(3, List.of(new Lease(1, 1)), Map.of());
    lessor.applied(List.of(new LeaseChange.Revoked(1), new LeaseChange.Granted(1, 2)));
    clock.advance(2_100);
    assertThat(revoked).containsExactly("1@3");
  }

  @Test
  void revokesExpiredLeaseInLeaderTerm() {
    lessor.promote(3, List.of(new Lease(1, 10), new Lease(2, 20)), Map.of());
    clock.advance(10_100);
    assertThat(revoked).containsExactly("1@3");
    assertThat(lessor.renew(1)).isZero();
  }
}
