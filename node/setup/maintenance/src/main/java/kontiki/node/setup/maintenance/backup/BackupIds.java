package kontiki.node.setup.maintenance.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;

/** The IDs of backups and local snapshots: times in UTC, which sort as text. Pure. */
public final class BackupIds {
  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private BackupIds() {}

  static boolean isValid(String id) {
    try {
      return FORMAT.format(time(id)).equals(id);
    } catch (DateTimeParseException malformed) {
      return false;
    }
  }

  public static Instant time(String id) {
    return FORMAT.parse(id, Instant::from);
  }

  /** Returns an ID that is later than all others, even if the clock was set back. */
  static String next(List<String> existing, Instant now) {
    return FORMAT.format(
        existing.stream()
            .map(id -> time(id).plusSeconds(1))
            .reduce(now, (one, other) -> one.isAfter(other) ? one : other));
  }
}
