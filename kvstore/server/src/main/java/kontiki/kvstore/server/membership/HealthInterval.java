package kontiki.kvstore.server.membership;

import java.time.Duration;

/**
 * Tracks whether a member that has just started has been in contact with its cluster for long
 * enough to change the membership. A later leader change does not restart the interval. Only one
 * thread calls {@link #update}.
 */
final class HealthInterval {
  private final Duration length;
  private volatile long startNanos;
  private volatile boolean started;

  /** A length of zero disables the check. */
  HealthInterval(Duration length) {
    this.length = length;
  }

  void update(boolean hasLeader, long nowNanos) {
    if (hasLeader && !started) {
      startNanos = nowNanos;
      started = true;
    }
  }

  boolean hasElapsed(long nowNanos) {
    return length.isZero() || (started && nowNanos - startNanos >= length.toNanos());
  }
}
