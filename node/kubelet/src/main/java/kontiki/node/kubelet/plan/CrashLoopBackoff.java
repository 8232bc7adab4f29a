package kontiki.node.kubelet.plan;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The restart backoff of a crashing container: 10 s after its second exit, doubling up to 5 min. It
 * resets after the container has run for 10 min.
 *
 * @param delay the delay after the latest exit
 * @param restartedAt when the delay was last increased
 */
public record CrashLoopBackoff(Duration delay, Instant restartedAt) {
  public static final Duration INITIAL_DELAY = Duration.ofSeconds(10);
  public static final Duration MAX_DELAY = Duration.ofMinutes(5);
  private static final Duration RESET_AFTER = MAX_DELAY.multipliedBy(2);

  /** Returns when a container that exited at {@code endedAt} may restart. */
  static Instant earliestRestart(@Nullable CrashLoopBackoff backoff, Instant endedAt) {
    return backoff == null || backoff.isExpired(endedAt) ? endedAt : endedAt.plus(backoff.delay);
  }

  /** A restart that is further away than any backoff is due, because the clock was set back. */
  static boolean mustWait(Instant restartAt, Instant now) {
    return restartAt.isAfter(now) && restartAt.isBefore(now.plus(RESET_AFTER));
  }

  /** Returns the backoff after restarting a container that exited at {@code endedAt}. */
  static CrashLoopBackoff next(@Nullable CrashLoopBackoff backoff, Instant endedAt, Instant now) {
    if (backoff == null || backoff.isExpired(endedAt)) {
      return new CrashLoopBackoff(INITIAL_DELAY, now);
    }
    return new CrashLoopBackoff(backoff.delay.multipliedBy(2), now).atMost(MAX_DELAY);
  }

  public CrashLoopBackoff atMost(Duration max) {
    return delay.compareTo(max) > 0 ? new CrashLoopBackoff(max, restartedAt) : this;
  }

  private boolean isExpired(Instant endedAt) {
    return Duration.between(restartedAt, endedAt).compareTo(RESET_AFTER) > 0;
  }
}
