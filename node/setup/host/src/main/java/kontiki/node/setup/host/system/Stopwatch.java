package kontiki.node.setup.host.system;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** A past moment on both clocks of a host. Immutable. */
public record Stopwatch(Host host, Instant started, long startedNanos) {
  /** The kernel takes the times of files from a clock that can lag by some milliseconds. */
  private static final Duration FILE_CLOCK_LAG = Duration.ofMillis(100);

  /** Covers changes while a tree is walked. A later ctime is from before the clock was set back. */
  private static final Duration MARGIN = Duration.ofMinutes(1);

  public static Stopwatch start(Host host) {
    return new Stopwatch(host, host.now(), host.nanoTime());
  }

  public Duration elapsed() {
    return Duration.ofNanos(host.nanoTime() - startedNanos);
  }

  /**
   * Returns the ctimes of the files that are changed from the start on, even if the clock was set.
   */
  public TimeRange fileTimes() {
    Duration elapsed = elapsed();
    List<Instant> starts = List.of(started, host.now().minus(elapsed));
    return new TimeRange(
        Collections.min(starts).minus(FILE_CLOCK_LAG),
        Collections.max(starts).plus(elapsed).plus(MARGIN));
  }

  /** Returns a stopwatch that was started earlier. */
  public Stopwatch minus(Duration duration) {
    return new Stopwatch(host, started.minus(duration), startedNanos - duration.toNanos());
  }
}
