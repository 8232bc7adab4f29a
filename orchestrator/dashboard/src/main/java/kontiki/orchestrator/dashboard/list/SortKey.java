package kontiki.orchestrator.dashboard.list;

import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.Quantity;

/**
 * The position of a cell in its column. Numbers, quantities, ages and fractions sort by value, and
 * before all other text. Digits within text also sort by value, so node-2 is before node-10.
 */
record SortKey(double value, String text) implements Comparable<SortKey> {
  static final SortKey NONE = new SortKey(0, "");

  private static final Pattern FRACTION = Pattern.compile("(\\d{1,9})/(\\d{1,9})");
  private static final Pattern QUANTITY =
      Pattern.compile("-?\\d{1,19}(\\.\\d{1,19})?([numk]|[MGTPE]|[KMGTPE]i)?");
  private static final Pattern DIGITS = Pattern.compile("\\d{1,20}");

  /** The column's name decides whether {@code 5m} means five minutes or five thousandths. */
  static SortKey of(String column, Object cell, Instant now) {
    if (cell instanceof ElapsedCell elapsed) {
      return new SortKey(
          elapsed.count().isEmpty()
              ? (now.toEpochMilli() - elapsed.sinceMillis()) / 1000.0
              : Double.parseDouble(elapsed.count()),
          "");
    }
    String text = cell.toString();
    long seconds = ElapsedCell.seconds(text);
    if (seconds >= 0 && (!text.matches("\\d+m") || column.endsWith("Duration"))) {
      return new SortKey(seconds, "");
    }
    if (QUANTITY.matcher(text).matches()) {
      return new SortKey(Quantity.parse(text).value().doubleValue(), "");
    }
    Matcher fraction = FRACTION.matcher(text);
    if (fraction.matches()) {
      double whole = Double.parseDouble(fraction.group(2));
      return new SortKey(
          whole == 0 ? 1 : Double.parseDouble(fraction.group(1)) / whole, natural(text));
    }
    return new SortKey(Double.POSITIVE_INFINITY, natural(text));
  }

  /**
   * Puts the length of each number before it, as a control character, which sorts before letters.
   */
  private static String natural(String text) {
    return DIGITS
        .matcher(text.toLowerCase(Locale.ROOT))
        .replaceAll(number -> (char) number.group().length() + number.group());
  }

  @Override
  public int compareTo(SortKey other) {
    int byValue = Double.compare(value, other.value);
    return byValue != 0 ? byValue : text.compareTo(other.text);
  }
}
