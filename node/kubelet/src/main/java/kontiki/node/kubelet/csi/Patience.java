package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Polls briefly for a condition that is expected soon, before the pod worker fails the sync and
 * backs off.
 */
record Patience(InstantSource clock, Duration longest) {
  private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

  /** A condition that yields a value once it is met. */
  interface Look<T> {
    Optional<T> look() throws IOException;
  }

  /** Returns the condition's value, or empty on timeout. */
  <T> Optional<T> await(Look<T> look) throws IOException {
    Instant deadline = clock.instant().plus(longest);
    Optional<T> found = look.look();
    while (found.isEmpty() && clock.instant().isBefore(deadline)) {
      try {
        Thread.sleep(LOOK_AGAIN);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting");
      }
      found = look.look();
    }
    return found;
  }
}
