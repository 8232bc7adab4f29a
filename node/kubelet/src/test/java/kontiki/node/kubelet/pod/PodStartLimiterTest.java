package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import kontiki.node.kubelet.pod.PodStartLimiter.Slot;
import org.junit.jupiter.api.Test;

class PodStartLimiterTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(10);

  @Test
  void aReleaseFreesExactlyOneSlot() throws InterruptedException {
    PodStartLimiter limiter = new PodStartLimiter(1, LONG, SHORT);
    Slot first = limiter.acquire();
    assertThat(limiter.acquire()).isSameAs(Slot.NONE);

    first.release();
    first.release();

    assertThat(limiter.acquire()).isNotSameAs(Slot.NONE);
    assertThat(limiter.acquire()).isSameAs(Slot.NONE);
  }

  @Test
  void aStuckPodLosesItsSlot() throws InterruptedException {
    PodStartLimiter limiter = new PodStartLimiter(1, SHORT, LONG);
    limiter.acquire();

    assertThat(limiter.acquire()).isNotSameAs(Slot.NONE);
  }
}
