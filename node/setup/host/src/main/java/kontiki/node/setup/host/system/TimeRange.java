package kontiki.node.setup.host.system;

import java.time.Instant;

/** The times from one up to another, with both. */
public record TimeRange(Instant from, Instant to) {
  public static final TimeRange NONE = new TimeRange(Instant.MAX, Instant.MIN);

  public boolean contains(Instant time) {
    return !time.isBefore(from) && !time.isAfter(to);
  }
}
