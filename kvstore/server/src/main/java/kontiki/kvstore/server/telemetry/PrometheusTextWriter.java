package kontiki.kvstore.server.telemetry;

import java.math.BigDecimal;

/** Writes metrics in the Prometheus text format 0.0.4. Not thread-safe. */
public final class PrometheusTextWriter {
  /** Go's shortest float format uses scientific notation from this exponent on. */
  private static final int EXPONENT_FROM = 6;

  private static final int EXPONENT_BELOW = -4;

  private final StringBuilder out = new StringBuilder(1 << 16);

  /** Starts the metric family for the samples that follow. */
  public void family(String name, String type, String help) {
    out.append("# HELP ").append(name).append(' ').append(help).append('\n');
    out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
  }

  public void counter(String name, String help, long value) {
    family(name, "counter", help);
    sample(name, "", value);
  }

  public void gauge(String name, String help, long value) {
    family(name, "gauge", help);
    sample(name, "", value);
  }

  public void histogram(String name, String help, Histogram histogram) {
    family(name, "histogram", help);
    samples(name, "", histogram);
  }

  /**
   * @param labels {@code a="b",c="d"}, or empty
   */
  public void sample(String name, String labels, long value) {
    begin(name, labels).append(value).append('\n');
  }

  public void sample(String name, String labels, double value) {
    begin(name, labels).append(formatNumber(value)).append('\n');
  }

  /** Writes the samples of one histogram in a family. */
  public void samples(String name, String labels, Histogram histogram) {
    double[] bounds = histogram.bounds();
    long[] cumulative = histogram.cumulative();
    String labelPrefix = labels.isEmpty() ? "le=\"" : labels + ",le=\"";
    for (int i = 0; i < cumulative.length; i++) {
      String bound = i < bounds.length ? formatNumber(bounds[i]) : "+Inf";
      sample(name + "_bucket", labelPrefix + bound + '"', cumulative[i]);
    }
    sample(name + "_sum", labels, histogram.sum());
    sample(name + "_count", labels, cumulative[bounds.length]);
  }

  @Override
  public String toString() {
    return out.toString();
  }

  private StringBuilder begin(String name, String labels) {
    out.append(name);
    if (!labels.isEmpty()) {
      out.append('{').append(labels).append('}');
    }
    return out.append(' ');
  }

  /**
   * Formats a number as Go does, so that bucket labels match etcd's and can be aggregated with
   * them.
   */
  static String formatNumber(double value) {
    if (value == 0) {
      return "0";
    }
    BigDecimal digits = new BigDecimal(Double.toString(value)).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    if (exponent >= EXPONENT_BELOW && exponent < EXPONENT_FROM) {
      return digits.toPlainString();
    }
    String mantissa = digits.movePointLeft(exponent).toPlainString();
    String power = (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    return mantissa + (exponent < 0 ? "e-" : "e+") + power;
  }
}
