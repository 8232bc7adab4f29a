package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import kontiki.base.time.MonotonicClock;

/** Polls briefly for an imminent condition before the pod worker fails the sync and backs off. */
record CsiRetryPoller(InstantSource clock, Duration timeout) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** A condition that yields a value once it is met. */
  interface Condition<T> {
    Optional<T> check() throws IOException;
  }

  /** Returns the condition's value, or empty on timeout. */
  <T> Optional<T> await(Condition<T> condition) throws IOException {
    InstantSource monotonic = MonotonicClock.of(clock);
    Instant deadline = monotonic.instant().plus(timeout);
    Optional<T> found = condition.check();
    while (found.isEmpty() && monotonic.instant().isBefore(deadline)) {
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting");
      }
      found = condition.check();
    }
    return found;
  }
}
