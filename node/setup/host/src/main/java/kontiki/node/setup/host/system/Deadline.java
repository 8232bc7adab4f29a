package kontiki.node.setup.host.system;

import java.time.Duration;

/** A time on a host's monotonic clock. Immutable. */
public record Deadline(Host host, long nanos) {
  public static Deadline after(Host host, Duration duration) {
    return new Deadline(host, host.nanoTime() + duration.toNanos());
  }

  /** Returns a deadline that no operation reaches. */
  public static Deadline none(Host host) {
    return after(host, Command.NO_TIMEOUT);
  }

  /** Is negative after the deadline. */
  public Duration remaining() {
    return Duration.ofNanos(nanos - host.nanoTime());
  }

  public boolean hasPassed() {
    return nanos - host.nanoTime() < 0;
  }

  public Deadline minus(Duration duration) {
    return new Deadline(host, nanos - duration.toNanos());
  }

  public Deadline orEarlier(Deadline other) {
    return nanos - other.nanos < 0 ? this : other;
  }

  /** Throws if the deadline has passed. */
  public void check(String activity) throws TimedOutException {
    if (hasPassed()) {
      throw new TimedOutException(activity + " timed out");
    }
  }
}
