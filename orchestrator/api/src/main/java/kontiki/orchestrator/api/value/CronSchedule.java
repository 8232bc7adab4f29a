package kontiki.orchestrator.api.value;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A CronJob schedule: five cron fields, a descriptor such as {@code @hourly}, or {@code @every 5m}.
 * A local time that a daylight saving change skips never fires, and a repeated one fires twice.
 * Immutable.
 */
public final class CronSchedule {
  private static final Map<String, String> DESCRIPTORS =
      Map.of(
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *",
          "@monthly", "0 0 1 * *",
          "@weekly", "0 0 * * 0",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@hourly", "0 * * * *");

  /** The names of the IANA database that the JDK omits. The sign of an Etc zone is inverted. */
  private static final Map<String, String> ZONE_ALIASES =
      Map.of(
          "EST", "Etc/GMT+5",
          "MST", "Etc/GMT+7",
          "HST", "Etc/GMT+10",
          "ROC", "Asia/Taipei",
          "GMT+0", "Etc/GMT",
          "GMT-0", "Etc/GMT",
          "Factory", "Etc/GMT");

  private static final int[] MIN_VALUES = {0, 0, 1, 1, 0};
  private static final int[] MAX_VALUES = {59, 23, 31, 12, 6};
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
  private static final List<String> DAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");
  private static final int MINUTE = 0;
  private static final int HOUR = 1;
  private static final int DAY = 2;
  private static final int MONTH = 3;
  private static final int WEEKDAY = 4;
  private static final int DAYS_PER_WEEK = 7;

  /** Covers the longest possible gap between two runs, that of a February 29 schedule. */
  private static final int MAX_SEARCH_YEARS = 9;

  /** The allowed values of each field. The bit after the maximum value marks a wildcard. */
  private final BitSet[] fields = new BitSet[MIN_VALUES.length];

  private @Nullable Duration every;

  private CronSchedule() {
    Arrays.setAll(fields, i -> new BitSet());
  }

  /**
   * Parses a schedule.
   *
   * @throws IllegalArgumentException if the schedule is invalid
   */
  public static CronSchedule parse(String schedule) {
    CronSchedule out = new CronSchedule();
    String problem = out.read(schedule);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    return out;
  }

  /** Returns the error message for an invalid schedule, or null if it is valid. */
  public static @Nullable String problem(String schedule) {
    return new CronSchedule().read(schedule);
  }

  /** Returns the error message for an invalid time zone name, or null if it is valid. */
  public static @Nullable String zoneProblem(String zone) {
    if (zone.isEmpty()) {
      return "timeZone must be nil or non-empty string";
    }
    if (zone.equalsIgnoreCase("Local")) {
      return "timeZone must be an explicit time zone as defined in"
          + " https://www.iana.org/time-zones";
    }
    // The JDK adds the SystemV zones, which the IANA database does not have.
    return zone(zone).isPresent() && !zone.startsWith("SystemV/")
        ? null
        : "unknown time zone " + zone;
  }

  /** Returns the time zone with this name in the IANA database or in the JDK's list. */
  public static Optional<ZoneId> zone(String name) {
    String id = ZONE_ALIASES.getOrDefault(name, name);
    return ZoneId.getAvailableZoneIds().contains(id)
        ? Optional.of(ZoneId.of(id))
        : Optional.empty();
  }

  private @Nullable String read(String schedule) {
    if (schedule.contains("TZ")) {
      return "cannot use TZ or CRON_TZ in schedule, use timeZone field instead";
    }
    if (schedule.startsWith("@every ")) {
      Long nanos = GoDuration.parse(schedule.substring("@every ".length()));
      if (nanos == null) {
        return "failed to parse duration " + schedule;
      }
      every = Duration.ofSeconds(Math.max(1, Duration.ofNanos(nanos).toSeconds()));
      return null;
    }
    if (schedule.startsWith("@") && !DESCRIPTORS.containsKey(schedule)) {
      return "unrecognized descriptor: " + schedule;
    }
    String[] parts = DESCRIPTORS.getOrDefault(schedule, schedule).strip().split("\\s+");
    if (parts.length != fields.length) {
      return "expected exactly 5 fields, found %d: %s"
          .formatted(parts.length, Arrays.toString(parts).replace(",", ""));
    }
    for (int i = 0; i < parts.length; i++) {
      for (String part : parts[i].split(",", -1)) {
        String error = parseRange(part, i);
        if (error != null) {
          return error;
        }
      }
    }
    return null;
  }

  /** Parses a wildcard, number or range with an optional step. Returns an error message or null. */
  private @Nullable String parseRange(String part, int field) {
    String[] stepped = part.split("/", -1);
    if (stepped.length > 2) {
      return "too many slashes: " + part;
    }
    if (stepped.length == 2 && !stepped[1].matches("[1-9][0-9]{0,5}")) {
      return "step of range should be a positive number: " + part;
    }
    int step = stepped.length == 2 ? Integer.parseInt(stepped[1]) : 1;
    if (stepped[0].equals("*") || stepped[0].equals("?")) {
      allow(field, MIN_VALUES[field], MAX_VALUES[field], step);
      if (step == 1) {
        fields[field].set(MAX_VALUES[field] + 1);
      }
      return null;
    }
    String[] range = stepped[0].split("-", -1);
    if (range.length > 2) {
      return "too many hyphens: " + part;
    }
    int before = MIN_VALUES[field];
    int first = -1;
    for (String end : range) {
      int number = number(end, field);
      if (number < 0) {
        return "failed to parse int from " + end;
      }
      if (number < MIN_VALUES[field]) {
        return "beginning of range (%d) below minimum (%d): %s"
            .formatted(number, MIN_VALUES[field], part);
      }
      if (number > MAX_VALUES[field]) {
        return "end of range (%d) above maximum (%d): %s"
            .formatted(number, MAX_VALUES[field], part);
      }
      if (number < before) {
        return "beginning of range (%d) beyond end of range (%d): %s"
            .formatted(before, number, part);
      }
      first = first < 0 ? number : first;
      before = number;
    }
    // A single number with a step is a range up to the field's maximum.
    allow(
        field, first, range.length == 1 && stepped.length == 2 ? MAX_VALUES[field] : before, step);
    return null;
  }

  private void allow(int field, int first, int last, int step) {
    for (int value = first; value <= last; value += step) {
      fields[field].set(value);
    }
  }

  private static int number(String text, int field) {
    if (text.matches("[0-9]{1,6}")) {
      return Integer.parseInt(text);
    }
    String name = text.toLowerCase(Locale.ROOT);
    return switch (field) {
      case MONTH -> MONTHS.contains(name) ? MONTHS.indexOf(name) + 1 : -1;
      case WEEKDAY -> DAYS.indexOf(name);
      default -> -1;
    };
  }

  /** Returns the first scheduled time after the given one, or empty if the schedule never fires. */
  public Optional<Instant> next(Instant after, ZoneId zone) {
    if (every != null) {
      return Optional.of(after.plus(every).truncatedTo(ChronoUnit.SECONDS));
    }
    ZonedDateTime time = after.atZone(zone).truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
    ZonedDateTime end = time.plusYears(MAX_SEARCH_YEARS);
    while (time.isBefore(end)) {
      LocalDate day = time.toLocalDate();
      if (!fields[MONTH].get(time.getMonthValue())) {
        time = day.withDayOfMonth(1).plusMonths(1).atStartOfDay(zone);
      } else if (!matchesDay(day)) {
        time = day.plusDays(1).atStartOfDay(zone);
      } else if (!fields[HOUR].get(time.getHour())) {
        time = time.plusMinutes(60 - time.getMinute());
      } else if (!fields[MINUTE].get(time.getMinute())) {
        time = time.plusMinutes(1);
      } else {
        return Optional.of(time.toInstant());
      }
    }
    return Optional.empty();
  }

  /** If both day-of-month and day-of-week are restricted, a day needs to match only one of them. */
  private boolean matchesDay(LocalDate day) {
    boolean inMonth = fields[DAY].get(day.getDayOfMonth());
    boolean inWeek = fields[WEEKDAY].get(day.getDayOfWeek().getValue() % DAYS_PER_WEEK);
    boolean star =
        fields[DAY].get(MAX_VALUES[DAY] + 1) || fields[WEEKDAY].get(MAX_VALUES[WEEKDAY] + 1);
    return star ? inMonth && inWeek : inMonth || inWeek;
  }

  /** Returns the latest scheduled time, if any, after {@code after} and up to {@code until}. */
  public Optional<Instant> latest(Instant after, Instant until, ZoneId zone) {
    if (every != null) {
      long count = Duration.between(after, until).dividedBy(every);
      return count < 1 ? Optional.empty() : Optional.of(after.plus(every.multipliedBy(count)));
    }
    if (!isDue(after, until, zone)) {
      return Optional.empty();
    }
    long due = after.getEpochSecond();
    long past = until.getEpochSecond() + 1;
    while (past - due > 1) {
      long middle = due + (past - due) / 2;
      if (isDue(Instant.ofEpochSecond(middle), until, zone)) {
        due = middle;
      } else {
        past = middle;
      }
    }
    return next(Instant.ofEpochSecond(due), zone);
  }

  private boolean isDue(Instant after, Instant until, ZoneId zone) {
    return next(after, zone).filter(time -> !time.isAfter(until)).isPresent();
  }
}
