package kontiki.kvstore.cli.bench;

import java.time.Duration;

/**
 * The limits of a round, which ends when it reaches either the time or the operation count.
 *
 * @param patience how long to wait without any response before canceling the requests in flight
 */
record Limits(Duration time, long operations, Duration patience) {
  /** The maximum duration of a round. */
  static final Duration MOST_TIME = Duration.ofHours(1);
}
