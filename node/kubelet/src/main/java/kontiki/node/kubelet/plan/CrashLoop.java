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
public record CrashLoop(Duration delay, Instant restartedAt) {
  public static final Duration FIRST = Duration.ofSeconds(10);
  public static final Duration LONGEST = Duration.ofMinutes(5);
  private static final Duration FORGOTTEN_AFTER = LONGEST.multipliedBy(2);

  /** Returns when a container that exited at {@code endedAt} may restart. */
  static Instant mayStartAt(@Nullable CrashLoop loop, Instant endedAt) {
    return loop == null || loop.forgotten(endedAt) ? endedAt : endedAt.plus(loop.delay);
  }

  /**
   * Returns the backoff after a restart at {@code now} of a container that exited at {@code
   * endedAt}.
   */
  static CrashLoop next(@Nullable CrashLoop loop, Instant endedAt, Instant now) {
    if (loop == null || loop.forgotten(endedAt)) {
      return new CrashLoop(FIRST, now);
    }
    Duration doubled = loop.delay.multipliedBy(2);
    return new CrashLoop(doubled.compareTo(LONGEST) > 0 ? LONGEST : doubled, now);
  }

  private boolean forgotten(Instant endedAt) {
    return Duration.between(restartedAt, endedAt).compareTo(FORGOTTEN_AFTER) > 0;
  }
}
