package kontiki.kvstore.server.membership;

import java.time.Duration;

/**
 * Tracks whether this member has been the leader for long enough. Only one thread calls {@link
 * #see}.
 */
final class Tenure {
  private final Duration enough;
  private volatile long sinceNanos;
  private volatile boolean leads;

  /**
   * @param enough the required time as leader; zero disables the check
   */
  Tenure(Duration enough) {
    this.enough = enough;
  }

  void see(boolean leadsNow, long nowNanos) {
    if (leadsNow && !leads) {
      sinceNanos = nowNanos;
    }
    leads = leadsNow;
  }

  boolean isLongEnough(long nowNanos) {
    return enough.isZero() || leads && nowNanos - sinceNanos >= enough.toNanos();
  }
}
