package kontiki.kvstore.api;

import java.time.Duration;
import kontiki.base.time.Backoff;

/**
 * The retry limit and exponential backoff of a {@link KvClient}.
 *
 * @param attempts the maximum number of calls, including the first
 * @param firstDelay the delay before the first retry; doubles with each further retry
 * @param longestDelay the maximum delay
 */
public record RetryPolicy(int attempts, Duration firstDelay, Duration longestDelay) {
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(12, Duration.ofMillis(25), Duration.ofSeconds(1));

  public static final RetryPolicy NONE = new RetryPolicy(1, Duration.ZERO, Duration.ZERO);

  public RetryPolicy {
    if (attempts < 1) {
      throw new IllegalArgumentException("attempts must be at least 1, not " + attempts);
    }
  }

  /** Returns the delay, without jitter, after the given attempt (counted from 1) has failed. */
  public Duration delayAfter(int attempt) {
    return Backoff.delay(firstDelay, longestDelay, attempt);
  }
}
