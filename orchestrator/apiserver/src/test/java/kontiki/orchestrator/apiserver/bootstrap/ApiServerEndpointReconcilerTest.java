package kontiki.orchestrator.apiserver.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ApiServerEndpointReconcilerTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private static Instant after(Duration time) {
    return START.plus(time);
  }

  @Test
  void serverIsAliveWhileLeaseIsRenewed() {
    ApiServerEndpointReconciler.LeaseTracker signs = new ApiServerEndpointReconciler.LeaseTracker();
    Duration time = Duration.ZERO;
    for (long revision = 1; revision < 20; revision++) {
      assertThat(signs.observe("10.0.0.1", revision, after(time))).isTrue();
      time = time.plus(ApiServerEndpointReconciler.RENEW_INTERVAL);
    }
  }

  /** Up to two reconcile intervals can pass before a stopped server is noticed. */
  @Test
  void deadServerIsRemovedWithinOneMinute() {
    ApiServerEndpointReconciler.LeaseTracker signs = new ApiServerEndpointReconciler.LeaseTracker();
    assertThat(signs.observe("10.0.0.1", 7, START)).isTrue();
    assertThat(
            signs.observe(
                "10.0.0.1", 7, after(ApiServerEndpointReconciler.LEASE_DURATION.minusSeconds(1))))
        .isTrue();
    assertThat(signs.observe("10.0.0.1", 7, after(ApiServerEndpointReconciler.LEASE_DURATION)))
        .isFalse();
    assertThat(signs.observe("10.0.0.1", 8, after(Duration.ofHours(1)))).isTrue();
    assertThat(
            ApiServerEndpointReconciler.LEASE_DURATION.plus(
                ApiServerEndpointReconciler.RENEW_INTERVAL))
        .isLessThanOrEqualTo(Duration.ofMinutes(1));
  }

  /** A server whose Lease has not been seen yet also gets a grace period. */
  @Test
  void serverWithoutLeaseGetsGracePeriod() {
    ApiServerEndpointReconciler.LeaseTracker signs = new ApiServerEndpointReconciler.LeaseTracker();
    assertThat(signs.observe("10.0.0.2", 0, START)).isTrue();
    assertThat(signs.observe("10.0.0.2", 0, after(ApiServerEndpointReconciler.LEASE_DURATION)))
        .isFalse();
  }
}
