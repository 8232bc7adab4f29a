package kontiki.base.time;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Repeats a check or a request until a deadline, for what sends no notification. The timeout begins
 * when it is created. Immutable.
 */
public final class Poller {
  private static final Duration SHORT_INTERVAL = Duration.ofMillis(20);

  private final Deadline deadline;
  private final Duration interval;

  /** A condition whose check can fail. */
  public interface Condition<E extends Exception> {
    boolean holds() throws E;
  }

  /** Something to repeat. */
  public interface Attempt<T, E extends Exception> {
    T run() throws E, InterruptedException;
  }

  /** Polls at a short interval, for checks that are cheap. */
  public Poller(Deadline deadline) {
    this(deadline, SHORT_INTERVAL);
  }

  public Poller(Duration timeout, Duration interval) {
    this(Deadline.after(timeout), interval);
  }

  public Poller(InstantSource clock, Duration timeout, Duration interval) {
    this(Deadline.onClock(clock, timeout), interval);
  }

  private Poller(Deadline deadline, Duration interval) {
    this.deadline = deadline;
    this.interval = interval;
  }

  /** Polls a condition that is cheap to check, as {@link #tryAwait} does. */
  public static <E extends Exception> boolean until(Duration timeout, Condition<E> condition)
      throws E {
    return new Poller(Deadline.after(timeout)).tryAwait(condition);
  }

  /** Like {@link #await}, but returns false if the thread is interrupted, which it then stays. */
  public <E extends Exception> boolean tryAwait(Condition<E> condition) throws E {
    while (!condition.holds()) {
      if (!tryPause()) {
        return false;
      }
    }
    return true;
  }

  /** Polls for a value, at least once. Returns empty if there is none before the timeout. */
  public <T> Optional<T> find(Attempt<Optional<T>, IOException> attempt) throws IOException {
    try {
      Optional<T> found = attempt.run();
      while (found.isEmpty() && pause()) {
        found = attempt.run();
      }
      return found;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting");
    }
  }

  /**
   * Returns the result of the first attempt that succeeds. Throws the first exception that is not
   * transient, or the last one after the timeout.
   */
  public <T, E extends Exception> T retry(Attempt<T, E> attempt, Predicate<Exception> isTransient)
      throws E, InterruptedException {
    while (true) {
      try {
        return attempt.run();
      } catch (InterruptedException interrupted) {
        throw interrupted;
      } catch (Exception failed) {
        if (!isTransient.test(failed) || !pause()) {
          throw failed;
        }
      }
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

  /** Like {@link #pause}, but returns false if the thread is interrupted, which it then stays. */
  public boolean tryPause() {
    try {
      return pause();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  public boolean isExpired() {
    return !deadline.remaining().isPositive();
  }

  public Duration elapsed() {
    return deadline.elapsed();
  }
}
