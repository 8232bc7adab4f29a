package kontiki.node.setup.host.system;

import java.time.Duration;
import java.time.Instant;

/** The time of some {@link MemoryHost}s, which passes only when told to. */
public final class MemoryClock {
  private Instant wall = Instant.parse("2026-01-01T12:00:00Z");
  private long nanos;

  public Instant now() {
    return wall;
  }

  public long nanos() {
    return nanos;
  }

  public void advance(Duration duration) {
    wall = wall.plus(duration);
    nanos += duration.toNanos();
  }

  /** Sets the wall clock forward or back. */
  public void step(Duration duration) {
    wall = wall.plus(duration);
  }
}
