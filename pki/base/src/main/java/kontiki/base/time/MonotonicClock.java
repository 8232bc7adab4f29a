package kontiki.base.time;

import java.time.Instant;
import java.time.InstantSource;

/**
 * The clock for timeouts, backoffs and caches: setting the host's clock does not affect it. Compare
 * its instants only with each other, within one process. Thread-safe.
 */
public final class MonotonicClock implements InstantSource {
  private static final MonotonicClock SYSTEM = new MonotonicClock();

  private final Instant start = Instant.now();
  private final long startNanos = System.nanoTime();

  /** A wall clock with its own monotonic clock, so that a test can move them separately. */
  public record Pair(InstantSource wall, InstantSource monotonic) implements InstantSource {
    @Override
    public Instant instant() {
      return wall.instant();
    }
  }

  private MonotonicClock() {}

  /** Returns the monotonic clock that belongs to a wall clock. A simulated clock serves as both. */
  public static InstantSource of(InstantSource clock) {
    if (clock instanceof Pair pair) {
      return pair.monotonic();
    }
    return clock.equals(InstantSource.system()) ? SYSTEM : clock;
  }

  @Override
  public Instant instant() {
    return start.plusNanos(System.nanoTime() - startNanos);
  }
}
