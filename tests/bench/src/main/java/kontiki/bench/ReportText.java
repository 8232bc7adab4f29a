package kontiki.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the parts that the text reports of all benchmarks have in common. */
public final class ReportText {
  private static final int COLUMN_WIDTH = 30;

  private ReportText() {}

  /** Formats settings or error counts as in {@code UNAVAILABLE 3, UNKNOWN 1}. */
  public static String pairs(Map<String, ?> pairs) {
    return pairs.entrySet().stream()
        .map(entry -> entry.getKey() + " " + entry.getValue())
        .collect(Collectors.joining(", "));
  }

  /** Formats one line of a table, including its newline. */
  public static String row(String label, int labelWidth, List<String> cells) {
    var row = new StringBuilder(("%-" + labelWidth + "s").formatted(label));
    cells.forEach(cell -> row.append(("%-" + COLUMN_WIDTH + "s").formatted(cell)));
    return row.toString().stripTrailing() + "\n";
  }

  /** Formats {@code median (min..max)}, or a dash if there were no samples. */
  public static String cell(MedianRange spread, int digits) {
    if (Double.isNaN(spread.median())) {
      return "-";
    }
    String format = "N (N..N)".replace("N", "%." + digits + "f");
    return String.format(Locale.ROOT, format, spread.median(), spread.min(), spread.max());
  }
}
