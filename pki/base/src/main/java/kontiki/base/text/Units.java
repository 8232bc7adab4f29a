package kontiki.base.text;

import java.time.Duration;
import java.util.Locale;

/** Formats amounts for messages. Stateless. */
public final class Units {
  private Units() {}

  /** Formats a size, such as {@code 12.5 MiB}. */
  public static String formatSize(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    int unit = Math.clamp((63 - Long.numberOfLeadingZeros(bytes)) / 10, 1, 3);
    double amount = (double) bytes / (1L << (10 * unit));
    return String.format(Locale.ROOT, "%.1f %siB", amount, "KMG".charAt(unit - 1));
  }

  /** Formats an age with its two largest units, such as {@code 3h12m}. */
  public static String formatAge(Duration age) {
    long seconds = Math.max(0, age.toSeconds());
    if (seconds < 120) {
      return seconds + "s";
    }
    if (seconds < 7200) {
      return seconds / 60 + "m" + seconds % 60 + "s";
    }
    return seconds < 172_800
        ? seconds / 3600 + "h" + seconds % 3600 / 60 + "m"
        : seconds / 86_400 + "d" + seconds % 86_400 / 3600 + "h";
  }
}
