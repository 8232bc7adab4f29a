package kontiki.kvstore.server.telemetry;

import java.util.concurrent.TimeUnit;

/** Limits the number of log lines per second. Thread-safe. */
public final class LogRateLimiter {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final int perSecond;
  private boolean started;
  private long windowStart;
  private int written;
  private int suppressed;

  public LogRateLimiter(int perSecond) {
    this.perSecond = perSecond;
  }

  /**
   * Tries to acquire a permit for one line.
   *
   * @param now from {@link System#nanoTime}
   * @return the number of lines suppressed before this one, or -1 if this line must be suppressed
   */
  public synchronized int tryAcquire(long now) {
    if (!started || now - windowStart >= SECOND) {
      started = true;
      windowStart = now;
      written = 0;
    }
    if (written >= perSecond) {
      suppressed++;
      return -1;
    }
    written++;
    int before = suppressed;
    suppressed = 0;
    return before;
  }
}
