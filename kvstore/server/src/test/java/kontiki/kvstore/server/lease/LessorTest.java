package kontiki.kvstore.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.mvcc.Applied.LeaseChange;
import kontiki.kvstore.mvcc.LeaseTable.Lease;
import kontiki.kvstore.server.simulation.SimulatedProcess;
import kontiki.kvstore.server.simulation.SimulationClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LessorTest {
  private final SimulationClock clock = new SimulationClock(1);
  private final List<String> revoked = new ArrayList<>();
  private final CompletableFuture<Void> revocation = new CompletableFuture<>();
  private final Lessor lessor =
      new Lessor(
          new SimulatedProcess(clock),
          (lease, term) -> {
            revoked.add(lease + "@" + term);
            return revocation;
          });

  @AfterEach
  void close() {
    lessor.close();
  }

  @Test
  void onlyLeaderTracksLeasesAndNewLeaderResetsTtls() {
    lessor.applied(List.of(new LeaseChange.Granted(1, 10)));
    assertThat(lessor.renew(1)).isZero();
    clock.advance(8_000);
    lessor.promote(3, List.of(new Lease(1, 10)));
    assertThat(lessor.remainingMillis(1)).isEqualTo(10_000);
    lessor.demote();
    assertThat(lessor.remainingMillis(1)).isEqualTo(-1);
  }

  @Test
  void renewalResetsTtlUntilLeaseExpires() {
    lessor.promote(3, List.of(new Lease(1, 10)));
    clock.advance(9_000);
    assertThat(lessor.renew(1)).isEqualTo(10);
    assertThat(lessor.remainingMillis(1)).isEqualTo(10_000);
    clock.advance(10_000);
    assertThat(lessor.renew(1)).isZero();
  }

  @Test
  void repeatsRevocationOnlyAfterItHasFailed() {
    lessor.promote(3, List.of(new Lease(1, 1)));
    lessor.start();
    clock.advance(5_100);
    assertThat(revoked).hasSize(1);
    revocation.complete(null);
    clock.advance(500);
    assertThat(revoked).hasSize(2);
  }

  @Test
  void revokesLeaseWithReusedIdOnce() {
    lessor.promote(3, List.of(new Lease(1, 1)));
    lessor.applied(List.of(new LeaseChange.Revoked(1), new LeaseChange.Granted(1, 2)));
    lessor.start();
    clock.advance(2_100);
    assertThat(revoked).containsExactly("1@3");
  }

  @Test
  void revokesExpiredLeaseInLeaderTerm() {
    lessor.promote(3, List.of(new Lease(1, 10), new Lease(2, 20)));
    lessor.start();
    clock.advance(10_100);
    assertThat(revoked).containsExactly("1@3");
    assertThat(lessor.renew(1)).isZero();
  }
}
