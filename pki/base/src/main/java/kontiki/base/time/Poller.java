package kontiki.base.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * One wait for a condition that sends no notification. The timeout begins when it is created, and
 * setting the host's clock does not affect it. Immutable.
 */
public final class Poller {
  private static final Duration SHORT_INTERVAL = Duration.ofMillis(20);

  private final InstantSource clock;
  private final Instant start;
  private final Duration timeout;
  private final Duration interval;

  /** A condition whose check can fail. */
  public interface Condition<E extends Exception> {
    boolean holds() throws E;
  }

  public Poller(Duration timeout, Duration interval) {
    this(InstantSource.system(), timeout, interval);
  }

  public Poller(InstantSource clock, Duration timeout, Duration interval) {
    this.clock = MonotonicClock.of(clock);
    this.start = this.clock.instant();
    this.timeout = timeout;
    this.interval = interval;
  }

  /**
   * Polls a condition that is cheap to check. Returns false after the timeout, or if the thread is
   * interrupted, which it then stays.
   */
  public static <E extends Exception> boolean until(Duration timeout, Condition<E> condition)
      throws E {
    try {
      return new Poller(timeout, SHORT_INTERVAL).await(condition);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Polls a condition, at least once. Returns false if it does not hold before the timeout. */
  public <E extends Exception> boolean await(Condition<E> condition)
      throws E, InterruptedException {
    while (!condition.holds()) {
      if (!pause()) {
        return false;
      }
    }
    return true;
  }

  /** Sleeps until the next attempt. After the timeout, returns false instead. */
  public boolean pause() throws InterruptedException {
    if (isExpired()) {
      return false;
    }
    Thread.sleep(interval);
    return true;
  }

  public boolean isExpired() {
    return elapsed().compareTo(timeout) >= 0;
  }

  public Duration elapsed() {
    return Duration.between(start, clock.instant());
  }
}
