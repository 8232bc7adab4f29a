package kontiki.orchestrator.dashboard.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

class RefreshingCacheTest {
  private final SteppingClock clock = new SteppingClock();
  private final RefreshingCache<String, String> cache =
      new RefreshingCache<>(clock, Duration.ofSeconds(2), 2);

  @Test
  void keepsAResultLongerIfItsLoadTookLong() {
    cache.get(
        "a",
        () -> {
          clock.advance(Duration.ofSeconds(10));
          return "slow";
        });
    clock.advance(Duration.ofSeconds(29));
    assertThat(cache.get("a", () -> "early")).isEqualTo("slow");
    clock.advance(Duration.ofMinutes(2));
    assertThat(cache.get("a", () -> "next")).isEqualTo("next");
  }

  @Test
  void servesThePreviousResultWhileALoadRuns() {
    cache.get("a", () -> "first");
    clock.advance(Duration.ofSeconds(2));
    CountDownLatch finish = new CountDownLatch(1);
    RefreshingCache.Loader<String> blocked =
        () -> {
          finish.await();
          return "second";
        };
    cache.prefetch("a", blocked);
    cache.prefetch("b", blocked);
    clock.advance(Duration.ofSeconds(1));
    assertThat(cache.get("a", () -> "not loaded")).isEqualTo("first");
    assertThat(cache.getIfReady("b", () -> "not loaded")).isEmpty();
    finish.countDown();
    assertThat(cache.get("b", () -> "not loaded")).isEqualTo("second");
  }

  @Test
  void reportsAFailureAndThenTriesAgain() {
    assertThatThrownBy(() ->
            cache.get(
                "a",
                () -> {
                  throw new IllegalArgumentException("failed");
                }))
        .hasMessage("failed");
    clock.advance(Duration.ofSeconds(1));
    assertThat(cache.get("a", () -> "again")).isEqualTo("again");
  }
}
