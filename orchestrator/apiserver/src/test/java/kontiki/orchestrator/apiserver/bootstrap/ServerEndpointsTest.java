package kontiki.orchestrator.apiserver.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ServerEndpointsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private static Instant after(Duration time) {
    return START.plus(time);
  }

  @Test
  void aServerLivesWhileItsLeaseIsRenewed() {
    ServerEndpoints.Signs signs = new ServerEndpoints.Signs();
    Duration time = Duration.ZERO;
    for (long revision = 1; revision < 20; revision++) {
      assertThat(signs.lives("10.0.0.1", revision, after(time))).isTrue();
      time = time.plus(ServerEndpoints.RENEWAL);
    }
  }

  /** Up to two reconcile intervals can pass before a stopped server is noticed. */
  @Test
  void aDeadOneIsOutWithinAMinute() {
    ServerEndpoints.Signs signs = new ServerEndpoints.Signs();
    assertThat(signs.lives("10.0.0.1", 7, START)).isTrue();
    assertThat(signs.lives("10.0.0.1", 7, after(ServerEndpoints.SILENCE.minusSeconds(1)))).isTrue();
    assertThat(signs.lives("10.0.0.1", 7, after(ServerEndpoints.SILENCE))).isFalse();
    assertThat(signs.lives("10.0.0.1", 8, after(Duration.ofHours(1)))).isTrue();
    assertThat(ServerEndpoints.SILENCE.plus(ServerEndpoints.RENEWAL))
        .isLessThanOrEqualTo(Duration.ofMinutes(1));
  }

  /** A server whose Lease has not been seen yet also gets a grace period. */
  @Test
  void aServerWithoutALeaseIsNotAtOnceADeadOne() {
    ServerEndpoints.Signs signs = new ServerEndpoints.Signs();
    assertThat(signs.lives("10.0.0.2", 0, START)).isTrue();
    assertThat(signs.lives("10.0.0.2", 0, after(ServerEndpoints.SILENCE))).isFalse();
  }
}
