package kontiki.base.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * A time limit that is already running. Setting the host's clock does not affect it. Immutable.
 *
 * @param nanoTime a clock like {@link System#nanoTime}
 */
public record Deadline(LongSupplier nanoTime, long startNanos, Duration timeout) {
  /** A deadline that no operation reaches. */
  public static final Deadline NONE = after(() -> 0, Duration.ofDays(365));

  public static Deadline after(Duration timeout) {
    return after(System::nanoTime, timeout);
  }

  public static Deadline after(LongSupplier nanoTime, Duration timeout) {
    return new Deadline(nanoTime, nanoTime.getAsLong(), timeout);
  }

  /** Measures with the {@linkplain MonotonicClock#of monotonic clock} of a wall clock. */
  static Deadline onClock(InstantSource clock, Duration timeout) {
    InstantSource monotonic = MonotonicClock.of(clock);
    Instant start = monotonic.instant();
    return new Deadline(() -> Duration.between(start, monotonic.instant()).toNanos(), 0, timeout);
  }

  public Duration elapsed() {
    return Duration.ofNanos(nanoTime.getAsLong() - startNanos);
  }

  /** Is negative after the deadline. */
  public Duration remaining() {
    return timeout.minus(elapsed());
  }

  public boolean hasPassed() {
    return remaining().isNegative();
  }

  public Deadline minus(Duration duration) {
    return new Deadline(nanoTime, startNanos, timeout.minus(duration));
  }

  /** Returns the deadline at which half of the remaining time has passed. */
  public Deadline halfway() {
    return minus(remaining().dividedBy(2));
  }

  public Deadline orEarlier(Deadline other) {
    return remaining().compareTo(other.remaining()) < 0 ? this : other;
  }

  /** Throws if the deadline has passed. */
  public void check(String activity) throws TimedOutException {
    if (hasPassed()) {
      throw new TimedOutException(activity + " timed out");
    }
  }
}
