package kontiki.pki.transport.internal.metrics;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reformats numbers on a metrics page, where the Prometheus client writes Java's notation. */
public final class MetricNumbers {
  private static final Pattern BOUND = Pattern.compile("(?<=[{,]le=\")\\d[^\"]*");
  private static final Pattern VALUE =
      Pattern.compile("(?md)^([^#].* )(-?\\d+\\.\\d+(?:E-?\\d+)?)$");

  private MetricNumbers() {}

  /**
   * Writes bucket bounds as Go does: {@code 1} and {@code 1e+06}. A bound is a label value, so
   * queries and dashboards depend on its spelling.
   */
  public static String withGoBounds(String page) {
    return BOUND.matcher(page).replaceAll(bound -> goNotation(decimal(bound.group())));
  }

  /** Writes values as plain decimals, so that scripts can compare them as integers. */
  public static String withPlainValues(String page) {
    return VALUE.matcher(page).replaceAll(line -> "$1" + decimal(line.group(2)).toPlainString());
  }

  private static BigDecimal decimal(String number) {
    return new BigDecimal(number).stripTrailingZeros();
  }

  private static String goNotation(BigDecimal number) {
    int exponent = number.precision() - number.scale() - 1;
    return exponent >= -4 && exponent < 6
        ? number.toPlainString()
        : String.format(Locale.ROOT, "%se%+03d", number.movePointLeft(exponent), exponent);
  }
}
