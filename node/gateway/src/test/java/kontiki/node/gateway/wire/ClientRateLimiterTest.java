package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.node.gateway.route.RateLimit;
import org.junit.jupiter.api.Test;

class ClientRateLimiterTest {
  private static final InetAddress CLIENT = InetAddress.ofLiteral("192.0.2.1");

  private final ClientRateLimiter limiter = new ClientRateLimiter();
  private long nowMillis = -5_000;

  private long admitted(RateLimit limit, InetAddress client) {
    return IntStream.range(0, 100)
        .filter(_ -> limiter.admit(limit, client, () -> nowMillis * 1_000_000).isPresent())
        .count();
  }

  @Test
  void allowsOneRequestAndTheBurstAndThenTheRate() {
    RateLimit limit = new RateLimit("a/web", 2, 0, 5, 0, List.of());
    assertThat(admitted(limit, CLIENT)).isEqualTo(11);
    assertThat(admitted(limit, InetAddress.ofLiteral("192.0.2.2"))).isEqualTo(11);
    nowMillis += 2_000;
    assertThat(admitted(limit, CLIENT)).isEqualTo(4);
    nowMillis += 3_600_000;
    assertThat(admitted(limit, CLIENT)).isEqualTo(11);
  }

  @Test
  void bothRatesApply() {
    RateLimit limit = new RateLimit("a/web", 4, 6, 1, 0, List.of());
    assertThat(admitted(limit, CLIENT)).isEqualTo(5);
    nowMillis += 15_000;
    assertThat(admitted(limit, CLIENT)).isEqualTo(3);
  }

  @Test
  void aFloodOfClientsEvictsOnlyItsOwnNamespace() {
    RateLimit quiet = new RateLimit("a/web", 1, 0, 1, 0, List.of());
    RateLimit busy = new RateLimit("b/web", 1, 0, 1, 0, List.of());
    admitted(quiet, CLIENT);
    admitted(busy, CLIENT);
    for (int i = 0; i < ClientRateLimiter.MAX_CLIENTS; i++) {
      limiter.admit(busy, InetAddress.ofLiteral("10.0." + i / 256 + "." + i % 256), () -> 0);
    }
    assertThat(admitted(quiet, CLIENT)).isZero();
    assertThat(admitted(busy, CLIENT)).isEqualTo(2);
  }
}
