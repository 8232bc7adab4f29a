package kontiki.kvstore.server.raft.health;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tracks the latency of an operation that one thread repeats, such as a log sync. A member judges
 * itself by {@link #typicalNanos} and others by {@link #worstNanos}, so that equally slow members
 * never look faster than each other. Thread-safe, and never blocks.
 */
public final class LatencyTracker {
  private static final int SAMPLES = 5;

  /** An idle member gets no new samples, and must not count as slow for good. */
  private static final long TYPICAL_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long LAST_EXPIRY_NANOS = 2 * TYPICAL_EXPIRY_NANOS;
  private static final long PEAK_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongSupplier nanoTime;
  private final long[] samples = new long[SAMPLES];
  private int newest;
  private long newestAtNanos;
  private long peakNanos;
  private long peakAtNanos;
  private boolean isRunning;
  private long startNanos;

  /** Takes a monotonic clock, such as {@link System#nanoTime}. */
  public LatencyTracker(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Marks the start of work that may block. */
  public synchronized void begin() {
    isRunning = true;
    startNanos = nanoTime.getAsLong();
  }

  /** Marks the end of that work. */
  public synchronized void finish() {
    isRunning = false;
    updatePeak(nanoTime.getAsLong() - startNanos);
  }

  /** Records the duration of one operation. */
  public synchronized void record(long nanos) {
    newest = (newest + 1) % SAMPLES;
    samples[newest] = nanos;
    newestAtNanos = nanoTime.getAsLong();
    updatePeak(nanos);
  }

  /** Returns for how long the current work has been running, or 0 if there is none. */
  synchronized long runningNanos() {
    return isRunning ? nanoTime.getAsLong() - startNanos : 0;
  }

  /** Returns the median of the last operations, or the very last one if that was faster. */
  synchronized long typicalNanos() {
    long[] sorted = samples.clone();
    Arrays.sort(sorted);
    return Math.min(sorted[SAMPLES / 2], newestWithin(TYPICAL_EXPIRY_NANOS));
  }

  /** Returns the longest of the current work, the last operation, and the recent ones. */
  synchronized long worstNanos() {
    return Math.max(Math.max(runningNanos(), newestWithin(LAST_EXPIRY_NANOS)), recentPeak());
  }

  private long newestWithin(long ageNanos) {
    return nanoTime.getAsLong() - newestAtNanos < ageNanos ? samples[newest] : 0;
  }

  private long recentPeak() {
    return nanoTime.getAsLong() - peakAtNanos < PEAK_EXPIRY_NANOS ? peakNanos : 0;
  }

  private void updatePeak(long nanos) {
    if (nanos >= recentPeak()) {
      peakNanos = nanos;
      peakAtNanos = nanoTime.getAsLong();
    }
  }
}
