package kontiki.kvstore.server.membership;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The end of a wait for something that offers no notification, such as a Raft configuration.
 *
 * @param nanos based on {@link System#nanoTime}
 */
record Deadline(long nanos) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  static Deadline after(Duration timeout) {
    return new Deadline(System.nanoTime() + timeout.toNanos());
  }

  /** Returns the deadline at which half of the remaining time has passed. */
  Deadline halfway() {
    return new Deadline(nanos - remainingNanos() / 2);
  }

  Deadline limitedTo(Duration timeout) {
    return remainingNanos() <= timeout.toNanos() ? this : after(timeout);
  }

  long remainingNanos() {
    return nanos - System.nanoTime();
  }

  /** Sleeps briefly. Returns false if the deadline has passed or the thread was interrupted. */
  boolean pause() {
    if (remainingNanos() <= 0) {
      return false;
    }
    try {
      Thread.sleep(POLL_INTERVAL);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Polls until the condition holds. Returns false if it did not hold in time. */
  boolean await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (!pause()) {
        return false;
      }
    }
    return true;
  }
}
