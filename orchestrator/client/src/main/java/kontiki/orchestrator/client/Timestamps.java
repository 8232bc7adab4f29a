package kontiki.orchestrator.client;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats and parses API timestamps ({@code metav1.Time}): RFC 3339 in UTC with whole seconds. */
public final class Timestamps {
  /** About 300 years. */
  private static final long MAX_SECONDS = 10_000_000_000L;

  private Timestamps() {}

  public static String format(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Adds a number of seconds from an API field, clamped to plus or minus {@link #MAX_SECONDS}. */
  public static Instant plusSeconds(Instant time, long seconds) {
    return time.plusSeconds(Math.clamp(seconds, -MAX_SECONDS, MAX_SECONDS));
  }

  /** Parses a timestamp. Returns empty if it is absent or invalid. */
  public static Optional<Instant> parse(@Nullable String text) {
    try {
      return Optional.ofNullable(text).map(OffsetDateTime::parse).map(OffsetDateTime::toInstant);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
