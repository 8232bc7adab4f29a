package kontiki.base.time;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff between an initial and a maximum delay. Each delay is shortened by a random
 * jitter of up to half, so that clients do not retry in lockstep. Not thread-safe.
 */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 20;

  private final Duration initial;
  private final Duration max;
  private final RandomGenerator random;
  private int failures;

  public Backoff(Duration initial, Duration max, RandomGenerator random) {
    this.initial = initial;
    this.max = max;
    this.random = random;
  }

  /** Returns the delay without jitter after a number of failures, which is at least 1. */
  public static Duration delay(Duration initial, Duration max, int failures) {
    Duration delay = initial.multipliedBy(1L << Math.min(failures - 1, MAX_DOUBLINGS));
    return delay.compareTo(max) > 0 ? max : delay;
  }

  /** Returns the next delay, and doubles the following one. */
  public Duration next() {
    failures++;
    long nanos = delay(initial, max, failures).toNanos();
    return Duration.ofNanos(nanos / 2 + (long) (random.nextDouble() * (nanos - nanos / 2)));
  }

  /** Resets the backoff to its initial delay. */
  public void reset() {
    failures = 0;
  }

  public int failures() {
    return failures;
  }
}
