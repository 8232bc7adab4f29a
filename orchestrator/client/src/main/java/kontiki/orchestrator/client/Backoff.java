package kontiki.orchestrator.client;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff between an initial and a maximum delay. Each delay is shortened by a random
 * jitter of up to half, so that clients do not retry in lockstep. Not thread-safe.
 */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 20;

  private final Duration first;
  private final Duration most;
  private final RandomGenerator random;
  private int failures;

  public Backoff(Duration first, Duration most, RandomGenerator random) {
    this.first = first;
    this.most = most;
    this.random = random;
  }

  /** Returns the next delay, and doubles the following one. */
  public Duration next() {
    long nanos = first.toNanos() << Math.min(failures, MAX_DOUBLINGS);
    nanos = Math.min(nanos, most.toNanos());
    failures++;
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
