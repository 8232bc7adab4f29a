package kontiki.base.metrics;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Reformats numbers on a metrics page, where the Prometheus client writes Java's notation. It uses
 * no regular expressions, because they would cost twice as much as rendering the page.
 */
public final class MetricNumbers {
  private static final String BOUND_LABEL = "le=\"";

  private MetricNumbers() {}

  /**
   * Writes bucket bounds as Go does: {@code 1} and {@code 1e+06}. A bound is a label value, so
   * queries and dashboards depend on its spelling.
   */
  public static String withGoBounds(String page) {
    StringBuilder result = new StringBuilder(page.length());
    Map<String, String> formatted = new HashMap<>();
    int copied = 0;
    for (int at = page.indexOf(BOUND_LABEL); at > 0; at = page.indexOf(BOUND_LABEL, at + 1)) {
      int start = at + BOUND_LABEL.length();
      char before = page.charAt(at - 1);
      if ((before == '{' || before == ',') && Character.isDigit(page.charAt(start))) {
        result.append(page, copied, start);
        copied = page.indexOf('"', start);
        result.append(
            formatted.computeIfAbsent(
                page.substring(start, copied), bound -> goNotation(decimal(bound))));
      }
    }
    return result.append(page, copied, page.length()).toString();
  }

  /** Writes values as plain decimals, so that scripts can compare them as integers. */
  public static String withPlainValues(String page) {
    StringBuilder result = new StringBuilder(page.length());
    // Not String.lines(), which also splits at a carriage return in a label value.
    for (int start = 0, end = page.indexOf('\n');
        end >= 0;
        start = end + 1, end = page.indexOf('\n', start)) {
      result.append(withPlainValue(page.substring(start, end))).append('\n');
    }
    return result.toString();
  }

  /** Only a finite value has a decimal point: not a count, a timestamp, NaN or infinity. */
  private static String withPlainValue(String line) {
    int start = line.lastIndexOf(' ') + 1;
    return line.startsWith("#") || line.indexOf('.', start) < 0
        ? line
        : line.substring(0, start) + decimal(line.substring(start)).toPlainString();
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
