package kontiki.kvstore.server.membership;

import java.time.Duration;

/** Tracks whether this member has led for long enough. Only one thread calls {@link #update}. */
final class LeaderTenure {
  private final Duration minimum;
  private volatile long sinceNanos;
  private volatile boolean isLeader;

  /** Takes the required time as leader. Zero disables the check. */
  LeaderTenure(Duration minimum) {
    this.minimum = minimum;
  }

  void update(boolean isLeaderNow, long nowNanos) {
    if (isLeaderNow && !isLeader) {
      sinceNanos = nowNanos;
    }
    isLeader = isLeaderNow;
  }

  boolean isLongEnough(long nowNanos) {
    return minimum.isZero() || isLeader && nowNanos - sinceNanos >= minimum.toNanos();
  }
}
