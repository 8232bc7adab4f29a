package kontiki.orchestrator.api.table;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Formats durations for tables, with at most two units. The second unit is dropped for longer
 * durations, at the thresholds of k8s.io/apimachinery's duration package.
 */
public final class HumanDuration {
  private HumanDuration() {}

  /**
   * Formats a duration, for example as {@code 45s}, {@code 5m30s} or {@code 2d4h}. Returns {@code
   * <invalid>} if it is less than -1 second.
   */
  public static String of(Duration span) {
    long seconds = span.toSeconds();
    if (seconds < -1) {
      return "<invalid>";
    }
    if (seconds < 0) {
      return "0s";
    }
    if (seconds < 120) {
      return seconds + "s";
    }
    long minutes = seconds / 60;
    if (minutes < 10) {
      return formatTwoUnits(minutes, "m", seconds % 60, "s");
    }
    if (minutes < 180) {
      return minutes + "m";
    }
    return formatHours(minutes);
  }

  private static String formatHours(long minutes) {
    long hours = minutes / 60;
    if (hours < 8) {
      return formatTwoUnits(hours, "h", minutes % 60, "m");
    }
    if (hours < 48) {
      return hours + "h";
    }
    long days = hours / 24;
    if (days < 8) {
      return formatTwoUnits(days, "d", hours % 24, "h");
    }
    if (days < 2 * 365) {
      return days + "d";
    }
    long years = days / 365;
    return years < 8 ? formatTwoUnits(years, "y", days % 365, "d") : years + "y";
  }

  private static String formatTwoUnits(long first, String unit, long second, String secondUnit) {
    return second == 0 ? first + unit : first + unit + second + secondUnit;
  }

  /**
   * Returns the time elapsed since an RFC 3339 timestamp, or {@code <unknown>} if the timestamp is
   * missing or malformed.
   */
  public static String since(@Nullable String time, Instant now) {
    Instant then = parse(time);
    return then == null ? "<unknown>" : of(Duration.between(then, now));
  }

  /** Parses an RFC 3339 timestamp. Returns null if it is missing or malformed. */
  public static @Nullable Instant parse(@Nullable String time) {
    if (time == null || time.isEmpty()) {
      return null;
    }
    try {
      return Instant.parse(time);
    } catch (DateTimeException malformed) {
      return null;
    }
  }
}
