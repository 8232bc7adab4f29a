package kontiki.base.text;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Implements Go's {@code time.ParseDuration}, for text such as {@code 1h30m} or {@code .5s}. */
public final class GoDurationParser {
  private static final long MICRO = 1000;
  private static final long MILLI = 1000 * MICRO;
  private static final long SECOND = 1000 * MILLI;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;

  private static final Pattern PART = Pattern.compile("\\G([0-9.]{1,40})(ns|[uµμ]s|ms|s|m|h)");

  private GoDurationParser() {}

  /**
   * Parses a duration that has no minus sign.
   *
   * @throws IllegalArgumentException if the text is anything else, or overflows 64 bits
   */
  public static Duration parseUnsigned(String text) {
    Long nanos = text.startsWith("-") ? null : parseNanos(text);
    if (nanos == null) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a valid duration: use for example 5s, 500ms or 1m30s");
    }
    return Duration.ofNanos(nanos);
  }

  /** Like {@link #parseUnsigned(String)}, with the name of a flag or field in the error message. */
  public static Duration parseUnsigned(String name, String text) {
    try {
      return parseUnsigned(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          name + ": \"" + text + "\" is not a valid duration: use for example 30s or 5m");
    }
  }

  /** Parses a duration into nanoseconds. Returns null if it is invalid or overflows 64 bits. */
  public static @Nullable Long parseNanos(String text) {
    int at = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
    if (text.substring(at).equals("0")) {
      return 0L;
    }
    if (at == text.length()) {
      return null;
    }
    BigDecimal sum = BigDecimal.ZERO;
    for (Matcher part = PART.matcher(text).region(at, text.length());
        part.find();
        at = part.end()) {
      String number = part.group(1);
      if (number.equals(".") || number.indexOf('.') != number.lastIndexOf('.')) {
        return null;
      }
      sum = sum.add(new BigDecimal(number).multiply(BigDecimal.valueOf(unit(part.group(2)))));
    }
    BigInteger whole = (text.startsWith("-") ? sum.negate() : sum).toBigInteger();
    return at == text.length() && whole.bitLength() < Long.SIZE ? whole.longValueExact() : null;
  }

  private static long unit(String name) {
    return switch (name) {
      case "ns" -> 1;
      case "ms" -> MILLI;
      case "s" -> SECOND;
      case "m" -> MINUTE;
      case "h" -> HOUR;
      default -> MICRO;
    };
  }
}
