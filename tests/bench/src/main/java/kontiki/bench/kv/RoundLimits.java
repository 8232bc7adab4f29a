package kontiki.bench.kv;

import java.time.Duration;

/**
 * The limits of a round, which ends when it reaches either the time or the operation count.
 *
 * @param stallTimeout how long to wait without any response before canceling the requests in flight
 */
record RoundLimits(Duration time, long operations, Duration stallTimeout) {
  /** The maximum duration of a round. */
  static final Duration MAX_TIME = Duration.ofHours(1);
}
