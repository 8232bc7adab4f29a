package kontiki.kvstore.server.front;

import java.util.concurrent.TimeUnit;

/** Limits the number of log lines per second. Thread-safe. */
final class LineBudget {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final int perSecond;
  private boolean begun;
  private long since;
  private int written;
  private int leftOut;

  LineBudget(int perSecond) {
    this.perSecond = perSecond;
  }

  /**
   * Tries to acquire a permit for one line.
   *
   * @param now from {@link System#nanoTime}
   * @return the number of lines suppressed before this one, or -1 if this line must be suppressed
   */
  synchronized int take(long now) {
    if (!begun || now - since >= SECOND) {
      begun = true;
      since = now;
      written = 0;
    }
    if (written >= perSecond) {
      leftOut++;
      return -1;
    }
    written++;
    int before = leftOut;
    leftOut = 0;
    return before;
  }
}
