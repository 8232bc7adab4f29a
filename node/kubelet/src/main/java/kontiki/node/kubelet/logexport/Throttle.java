package kontiki.node.kubelet.logexport;

import java.time.Duration;
import java.time.Instant;

/** Allows an action once in an interval, or when the clock is set back. Not thread-safe. */
final class Throttle {
  private final Duration interval;
  private Instant last = Instant.MIN;
  private Instant next = Instant.MIN;

  Throttle(Duration interval) {
    this.interval = interval;
  }

  boolean tryAcquire(Instant now) {
    if (now.isBefore(next) && !now.isBefore(last)) {
      return false;
    }
    delay(now, interval);
    return true;
  }

  void delay(Instant now, Duration delay) {
    last = now;
    next = now.plus(delay);
  }

  void reset() {
    next = Instant.MIN;
  }
}
