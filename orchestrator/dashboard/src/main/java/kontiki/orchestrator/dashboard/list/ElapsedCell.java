package kontiki.orchestrator.dashboard.list;

import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.table.HumanDuration;
import org.jspecify.annotations.Nullable;

/**
 * A cell that shows the time since an event, such as {@code 5m} or {@code 3 (5m ago)}. The API
 * server formats it once, and sends no watch event as it grows.
 *
 * @param count the number of restarts; empty for a plain age
 */
record ElapsedCell(String count, long sinceMillis) {
  private static final Pattern DURATION =
      Pattern.compile("(\\d{1,6})([ydhms])(?:(\\d{1,3})([dhms]))?");
  private static final Pattern RESTARTS = Pattern.compile("(\\d{1,9}) \\((\\w+) ago\\)");

  /** Allows for the time that a response takes, and for a small difference between the clocks. */
  private static final long TOLERANCE_SECONDS = 30;

  /**
   * Returns null if the text is not an elapsed time.
   *
   * @param exact the time of the event, if it is known. It is ignored if it contradicts the text,
   *     as it does when this machine's clock is wrong. Without it, the cell can lag by less than
   *     its last unit.
   */
  static @Nullable ElapsedCell parse(String text, @Nullable Instant exact, Instant now) {
    Matcher restarts = RESTARTS.matcher(text);
    boolean counted = restarts.matches();
    long seconds = seconds(counted ? restarts.group(2) : text);
    if (seconds < 0) {
      return null;
    }
    Instant since = now.minusSeconds(seconds);
    if (exact != null) {
      long omitted = Duration.between(exact, since).toSeconds();
      // HumanDuration rounds down by at most an eighth.
      since = omitted >= 0 && omitted <= seconds / 8 + TOLERANCE_SECONDS ? exact : since;
    }
    return new ElapsedCell(counted ? restarts.group(1).intern() : "", since.toEpochMilli());
  }

  /** Parses the format of {@link HumanDuration}. Returns -1 for any other text. */
  static long seconds(String text) {
    Matcher parts = DURATION.matcher(text);
    if (!parts.matches()) {
      return -1;
    }
    long first = Long.parseLong(parts.group(1)) * unit(parts.group(2));
    return parts.group(3) == null
        ? first
        : first + Long.parseLong(parts.group(3)) * unit(parts.group(4));
  }

  private static long unit(String letter) {
    return switch (letter) {
      case "y" -> 365 * 86_400;
      case "d" -> 86_400;
      case "h" -> 3_600;
      case "m" -> 60;
      default -> 1;
    };
  }

  String text(Instant now) {
    String age = HumanDuration.of(Duration.ofMillis(Math.max(0, now.toEpochMilli() - sinceMillis)));
    return count.isEmpty() ? age : count + " (" + age + " ago)";
  }
}
