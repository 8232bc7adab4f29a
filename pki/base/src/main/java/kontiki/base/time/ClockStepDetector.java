package kontiki.base.time;

import java.time.InstantSource;

/**
 * Detects that the wall clock was set, or that the host was suspended. A long pause of the calling
 * thread can look the same, so the caller's reaction must be harmless. Thread-safe.
 */
public final class ClockStepDetector {
  private static final long MIN_STEP_MILLIS = 2000;

  private final InstantSource wall;
  private final InstantSource monotonic;
  private long lastOffsetMillis;

  public ClockStepDetector(InstantSource wall) {
    this.wall = wall;
    this.monotonic = MonotonicClock.of(wall);
    this.lastOffsetMillis = offsetMillis();
  }

  /** Returns true once after each step, in either direction. Small steps add up. */
  public synchronized boolean poll() {
    long offset = offsetMillis();
    if (Math.abs(offset - lastOffsetMillis) < MIN_STEP_MILLIS) {
      return false;
    }
    lastOffsetMillis = offset;
    return true;
  }

  private long offsetMillis() {
    return wall.equals(monotonic) ? 0 : wall.millis() - monotonic.millis();
  }
}
