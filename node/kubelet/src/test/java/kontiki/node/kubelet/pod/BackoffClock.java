package kontiki.node.kubelet.pod;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.node.kubelet.KubeletUnderTest;

/** A clock that moves only when a test advances it. Thread-safe. */
final class BackoffClock implements InstantSource {
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());

  @Override
  public Instant instant() {
    return Objects.requireNonNull(now.get());
  }

  void advance(Duration step) {
    now.updateAndGet(time -> time.plus(step));
  }

  /** Advances the clock past any back-off until the condition holds. */
  void advanceUntil(String what, KubeletUnderTest.Condition condition) {
    KubeletUnderTest.await(
        () -> "never " + what,
        () -> {
          advance(Duration.ofSeconds(5));
          return condition.holds();
        });
  }
}
