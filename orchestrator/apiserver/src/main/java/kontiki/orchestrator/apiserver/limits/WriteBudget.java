package kontiki.orchestrator.apiserver.limits;

import java.time.Duration;
import java.time.Instant;

/**
 * A token bucket for the bytes that one namespace writes. Each priority can use more of the bucket
 * than those before it, so it goes on when they are throttled. Not thread-safe.
 */
final class WriteBudget {
  private static final int BURST_SECONDS = 128;
  private static final long MIN_BURST_BYTES = 8 << 20;

  /** Each write takes one of the watch history's limited entries, however small it is. */
  private static final long MIN_COST_BYTES = 4 << 10;

  /** Fits into the smallest bucket at the lowest priority. */
  private static final long MAX_COST_BYTES = MIN_BURST_BYTES / 2;

  enum Priority {
    NORMAL(5),
    CONTROLLER(6),
    CLEANUP(7),
    LEASE(8);

    private final int eighths;

    Priority(int eighths) {
      this.eighths = eighths;
    }
  }

  private double usedBytes;
  private Instant updated = Instant.EPOCH;

  /** Takes the bytes and returns 0, or returns the seconds until they are available. */
  long tryTake(long bytes, Priority priority, long bytesPerSecond, Instant now) {
    double rate = Math.max(1, bytesPerSecond);
    double burst = Math.max(MIN_BURST_BYTES, rate * BURST_SECONDS);
    Duration elapsed = Duration.between(updated, now);
    double refill = rate * (elapsed.toSeconds() + elapsed.toNanosPart() / 1e9);
    usedBytes = Math.clamp(usedBytes - refill, 0, burst);
    updated = now;
    double missing = usedBytes + cost(bytes) - burst / 8 * priority.eighths;
    if (missing > 0) {
      return (long) Math.ceil(missing / rate);
    }
    usedBytes += cost(bytes);
    return 0;
  }

  /** Returns the bytes of a write that did not happen. */
  void refund(long bytes) {
    usedBytes -= cost(bytes);
  }

  private static long cost(long bytes) {
    return Math.clamp(bytes, MIN_COST_BYTES, MAX_COST_BYTES);
  }
}
