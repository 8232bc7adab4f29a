package kontiki.orchestrator.api.value;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats Kubernetes timestamps: RFC 3339 in UTC, either in whole seconds as in {@code
 * 2026-01-02T03:04:05Z} (Time) or with six fractional digits (MicroTime).
 */
public final class Timestamps {
  private static final int SECONDS_PER_DAY = 86_400;

  private Timestamps() {}

  /** Formats a time, truncated to whole seconds. */
  public static String seconds(Instant time) {
    return format(time.getEpochSecond(), 0, false);
  }

  /** Formats a time with six fractional digits. */
  public static String micros(Instant time) {
    return format(time.getEpochSecond(), time.getNano(), true);
  }

  /** Parses an RFC 3339 timestamp with any offset. Returns null if it is invalid. */
  public static @Nullable Instant parse(String text) {
    long second = epochSecond(text);
    if (second != Long.MIN_VALUE) {
      return Instant.ofEpochSecond(second);
    }
    try {
      return text.length() > 10 && text.charAt(10) == 'T'
          ? OffsetDateTime.parse(text).toInstant()
          : null;
    } catch (DateTimeException malformed) {
      return null;
    }
  }

  /** Returns the timestamp in canonical form, or null if it is not valid RFC 3339. */
  public static @Nullable String canonical(String text, boolean micro) {
    if (micro ? isCanonicalMicroTime(text) : epochSecond(text) != Long.MIN_VALUE) {
      return text;
    }
    Instant time = parse(text);
    if (time == null || time.atOffset(ZoneOffset.UTC).getYear() > 9999) {
      return null;
    }
    return micro ? micros(time) : seconds(time);
  }

  /**
   * Returns the epoch second of a canonical whole-second timestamp, or {@link Long#MIN_VALUE} for
   * any other text.
   */
  public static long epochSecond(String text) {
    if (text.length() != 20 || text.charAt(19) != 'Z' || !hasCanonicalLayout(text)) {
      return Long.MIN_VALUE;
    }
    int year = twoDigits(text, 0) * 100 + twoDigits(text, 2);
    int month = twoDigits(text, 5);
    int day = twoDigits(text, 8);
    int hour = twoDigits(text, 11);
    int minute = twoDigits(text, 14);
    int second = twoDigits(text, 17);
    if (month < 1 || month > 12 || day < 1 || day > Month.of(month).length(Year.isLeap(year))) {
      return Long.MIN_VALUE;
    }
    if (hour > 23 || minute > 59 || second > 59) {
      return Long.MIN_VALUE;
    }
    return LocalDate.of(year, month, day).toEpochDay() * SECONDS_PER_DAY
        + hour * 3600L
        + minute * 60L
        + second;
  }

  private static boolean isCanonicalMicroTime(String text) {
    if (text.length() != 27 || text.charAt(19) != '.' || text.charAt(26) != 'Z') {
      return false;
    }
    for (int i = 20; i < 26; i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return epochSecond(text.substring(0, 19) + "Z") != Long.MIN_VALUE;
  }

  private static boolean hasCanonicalLayout(String text) {
    for (int i = 0; i < 19; i++) {
      char c = text.charAt(i);
      boolean valid =
          switch (i) {
            case 4, 7 -> c == '-';
            case 10 -> c == 'T';
            case 13, 16 -> c == ':';
            default -> c >= '0' && c <= '9';
          };
      if (!valid) {
        return false;
      }
    }
    return true;
  }

  private static int twoDigits(String text, int at) {
    return (text.charAt(at) - '0') * 10 + text.charAt(at + 1) - '0';
  }

  /** Formats an epoch second and nanoseconds. Rejects years outside 0 to 9999. */
  public static String format(long epochSecond, int nanos, boolean micro) {
    LocalDateTime time = LocalDateTime.ofEpochSecond(epochSecond, 0, ZoneOffset.UTC);
    int year = time.getYear();
    if (year < 0 || year > 9999) {
      throw new DateTimeException("year " + year + " cannot be represented in RFC 3339");
    }
    char[] text = (micro ? "0000-00-00T00:00:00.000000Z" : "0000-00-00T00:00:00Z").toCharArray();
    put(text, 0, year / 100);
    put(text, 2, year % 100);
    put(text, 5, time.getMonthValue());
    put(text, 8, time.getDayOfMonth());
    put(text, 11, time.getHour());
    put(text, 14, time.getMinute());
    put(text, 17, time.getSecond());
    if (micro) {
      put(text, 20, nanos / 10_000_000);
      put(text, 22, nanos / 100_000 % 100);
      put(text, 24, nanos / 1000 % 100);
    }
    return new String(text);
  }

  private static void put(char[] text, int at, int number) {
    text[at] = (char) ('0' + number / 10);
    text[at + 1] = (char) ('0' + number % 10);
  }
}
