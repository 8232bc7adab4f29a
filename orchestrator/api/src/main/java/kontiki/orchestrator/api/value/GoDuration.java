package kontiki.orchestrator.api.value;

import java.math.BigDecimal;
import kontiki.base.text.GoDurationParser;
import org.jspecify.annotations.Nullable;

/** Parses and formats Go durations, such as {@code 1h30m0s}, {@code 1.5s} or {@code 100ms}. */
public final class GoDuration {
  private static final long MICRO = 1000;
  private static final long MILLI = 1000 * MICRO;
  private static final long SECOND = 1000 * MILLI;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;

  private GoDuration() {}

  /** Formats a duration given in nanoseconds. */
  public static String format(long nanos) {
    if (nanos == 0) {
      return "0s";
    }
    BigDecimal size = BigDecimal.valueOf(nanos).abs();
    StringBuilder text = new StringBuilder(nanos < 0 ? "-" : "");
    if (size.compareTo(BigDecimal.valueOf(SECOND)) < 0) {
      long small = size.longValueExact();
      if (small < MICRO) {
        return text.append(small).append("ns").toString();
      }
      return small < MILLI
          ? text.append(units(size, MICRO)).append("µs").toString()
          : text.append(units(size, MILLI)).append("ms").toString();
    }
    BigDecimal[] hours = size.divideAndRemainder(BigDecimal.valueOf(HOUR));
    BigDecimal[] minutes = hours[1].divideAndRemainder(BigDecimal.valueOf(MINUTE));
    if (hours[0].signum() > 0) {
      text.append(hours[0].toPlainString()).append('h');
    }
    if (hours[0].signum() > 0 || minutes[0].signum() > 0) {
      text.append(minutes[0].toPlainString()).append('m');
    }
    return text.append(units(minutes[1], SECOND)).append('s').toString();
  }

  private static String units(BigDecimal nanos, long unit) {
    BigDecimal count = nanos.divide(BigDecimal.valueOf(unit));
    return count.signum() == 0 ? "0" : count.stripTrailingZeros().toPlainString();
  }

  /** Parses a duration into nanoseconds. Returns null if it is invalid or overflows 64 bits. */
  public static @Nullable Long parse(String text) {
    return GoDurationParser.parseNanos(text);
  }
}
