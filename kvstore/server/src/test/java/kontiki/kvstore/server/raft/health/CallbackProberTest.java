package kontiki.kvstore.server.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallbackProberTest {
  private final CallbackProber prober =
      new CallbackProber(_ -> this.response, () -> this.now, Duration.ofNanos(100));
  private final CompletableFuture<Long> response = new CompletableFuture<>();
  private long now;

  @Test
  void memberIsUnreachableAfterTheTimeoutUntilItResponds() {
    assertThat(prober.isUnreachable(1)).isFalse();
    now = 99;
    assertThat(prober.isUnreachable(1)).isFalse();
    now = 100;
    assertThat(prober.isUnreachable(1)).isTrue();
    assertThat(prober.isUnreachable(2)).isFalse();
    response.complete(0L);
    assertThat(prober.isUnreachable(1)).isFalse();
  }

  @Test
  void forgetsOldFailure() {
    assertThat(prober.isUnreachable(1)).isFalse();
    now = 201;
    assertThat(prober.isUnreachable(1)).isFalse();
  }
}
