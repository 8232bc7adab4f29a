package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import kontiki.base.time.Poller;

/** Polls briefly for an imminent condition before the pod worker fails the sync and backs off. */
record CsiRetryPoller(InstantSource clock, Duration timeout) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** A condition that yields a value once it is met. */
  interface Condition<T> {
    Optional<T> check() throws IOException;
  }

  /** Returns the condition's value, or empty on timeout. */
  <T> Optional<T> await(Condition<T> condition) throws IOException {
    Poller poller = new Poller(clock, timeout, POLL_INTERVAL);
    Optional<T> found = condition.check();
    try {
      while (found.isEmpty() && poller.pause()) {
        found = condition.check();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting");
    }
    return found;
  }
}
