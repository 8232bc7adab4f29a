package kontiki.kvstore.api.internal;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses etcd's server and client duration flags, such as {@code 1h30m} or {@code .5s}. */
public final class GoDuration {
  private static final Pattern PART =
      Pattern.compile("\\G(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|[uµμ]s|ms|s|m|h)");

  private GoDuration() {}

  /**
   * Implements Go's {@code time.ParseDuration} for non-negative durations.
   *
   * @throws IllegalArgumentException if the text is not a duration, or overflows 64 bits
   */
  public static Duration parse(String text) {
    String unsigned = text.startsWith("+") ? text.substring(1) : text;
    if (unsigned.equals("0")) {
      return Duration.ZERO;
    }
    BigDecimal sum = BigDecimal.ZERO;
    int end = 0;
    for (Matcher part = PART.matcher(unsigned); part.find(); end = part.end()) {
      sum = sum.add(new BigDecimal(part.group(1)).multiply(nanosPer(part.group(2))));
    }
    BigInteger nanos = sum.toBigInteger();
    if (end == 0 || end != unsigned.length() || nanos.bitLength() >= Long.SIZE) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a valid duration: use for example 5s, 500ms or 1m30s");
    }
    return Duration.ofNanos(nanos.longValueExact());
  }

  private static BigDecimal nanosPer(String unit) {
    return BigDecimal.valueOf(
        switch (unit) {
          case "ns" -> 1;
          case "ms" -> 1_000_000;
          case "s" -> 1_000_000_000;
          case "m" -> 60_000_000_000L;
          case "h" -> 3_600_000_000_000L;
          default -> 1_000;
        });
  }
}
