package kontiki.orchestrator.client.memory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** A fake clock that advances only on request. Thread-safe. */
public final class SteppingClock implements InstantSource {
  private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");

  @Override
  public Instant instant() {
    return now;
  }

  /** Advances the clock by a duration. */
  public synchronized void advance(Duration by) {
    now = now.plus(by);
  }

  /** Advances the clock to a time. Never moves it backwards. */
  public synchronized void advanceTo(Instant time) {
    if (time.isAfter(now)) {
      now = time;
    }
  }
}
