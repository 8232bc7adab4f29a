package kontiki.bench.kv;

import java.time.Duration;

/**
 * Computes when each client sends its requests. A late client skips the slots it missed. The
 * histogram's expected interval fills in their latencies to correct for coordinated omission, so
 * sending them late as well would count them twice.
 *
 * @param intervalNanos the interval between two requests of one client, or 0 for no rate limit
 */
record RequestPacer(long intervalNanos) {
  private static final long NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();
  static final RequestPacer UNLIMITED = new RequestPacer(0);

  /**
   * @param perSecond the total rate of all clients, or 0 for no limit
   */
  static RequestPacer of(double perSecond, int clients) {
    return perSecond == 0
        ? UNLIMITED
        : new RequestPacer(Math.max(1, Math.round(NANOS_PER_SECOND / perSecond * clients)));
  }

  boolean isUnlimited() {
    return intervalNanos == 0;
  }

  /** Returns a client's first slot. The clients are spread evenly over one interval. */
  long firstSlot(long start, int client, int clients) {
    return start + intervalNanos * client / clients;
  }

  /** Returns the first slot after {@code last} that has not passed yet. */
  long nextSlot(long last, long now) {
    long missed = Math.max(0, (now - last - 1) / intervalNanos);
    return last + (missed + 1) * intervalNanos;
  }
}
