package kontiki.chaos.report;

import java.util.Locale;

/** Formats numbers for display, with a non-breaking space before the unit. */
final class ChaosReportUnitFormatter {
  private static final double NANOS_IN_SECOND = 1e9;

  private ChaosReportUnitFormatter() {}

  /** Formats a duration with about three digits: {@code 310 µs}, {@code 4.2 ms}. */
  static String duration(long nanos) {
    if (nanos < 1_000_000) {
      return format("%.0f\u00a0µs", nanos / 1e3);
    }
    if (nanos < 1_000_000_000) {
      return format(nanos < 10_000_000 ? "%.1f\u00a0ms" : "%.0f\u00a0ms", nanos / 1e6);
    }
    return format(nanos < 10_000_000_000L ? "%.2f\u00a0s" : "%.0f\u00a0s", nanos / NANOS_IN_SECOND);
  }

  /** Formats a time as seconds since the start of the run. */
  static String timestamp(long nanos, int digits) {
    return format("%." + digits + "f\u00a0s", nanos / NANOS_IN_SECOND);
  }

  /** Formats an SVG coordinate or length. */
  static String coordinate(double value) {
    return format("%.1f", value);
  }

  static String count(long number) {
    return format("%,d", number);
  }

  static String format(String format, Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }
}
