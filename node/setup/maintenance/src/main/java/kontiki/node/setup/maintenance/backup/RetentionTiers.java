package kontiki.node.setup.maintenance.backup;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * For how many days, weeks and months one backup each is kept. A period without a backup does not
 * count, so nothing expires while backups fail. Periods are in UTC, and a week begins on Monday.
 */
public record RetentionTiers(int daily, int weekly, int monthly) {
  public static final RetentionTiers NONE = new RetentionTiers(0, 0, 0);
  private static final int MAX_PERIODS = 1000;

  /** Throws IllegalArgumentException if a number is invalid. */
  public RetentionTiers {
    if (IntStream.of(daily, weekly, monthly).anyMatch(count -> count < 0 || count > MAX_PERIODS)) {
      throw new IllegalArgumentException(
          "the days, weeks and months to keep must be from 0 to " + MAX_PERIODS);
    }
  }

  /** Returns the IDs of the backups to keep: the last one of each of the last periods. */
  Set<String> select(Collection<String> ids) {
    Set<String> kept = new HashSet<>(lastOfEach(ids, daily, day -> day));
    kept.addAll(lastOfEach(ids, weekly, day -> day.with(DayOfWeek.MONDAY)));
    kept.addAll(lastOfEach(ids, monthly, day -> day.withDayOfMonth(1)));
    return kept;
  }

  private static List<String> lastOfEach(
      Collection<String> ids, int count, UnaryOperator<LocalDate> startOfPeriod) {
    TreeMap<LocalDate, String> last = new TreeMap<>();
    for (String id : new TreeSet<>(ids)) {
      last.put(startOfPeriod.apply(LocalDate.ofInstant(BackupIds.time(id), ZoneOffset.UTC)), id);
    }
    return last.descendingMap().values().stream().limit(count).toList();
  }
}
