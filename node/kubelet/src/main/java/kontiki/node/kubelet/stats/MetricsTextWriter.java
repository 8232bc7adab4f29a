package kontiki.node.kubelet.stats;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/** Writes metrics in the Prometheus text format 0.0.4. */
final class MetricsTextWriter {
  private final StringBuilder out = new StringBuilder();
  private String family = "";

  /** Starts a metric family, to which the following samples belong. */
  MetricsTextWriter family(String name, String type, String help) {
    family = name;
    out.append("# HELP ").append(name).append(' ').append(help).append('\n');
    out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    return this;
  }

  /**
   * Writes a sample without a timestamp.
   *
   * @param labels alternating names and values
   */
  MetricsTextWriter sample(double value, String... labels) {
    write(value, labels);
    out.append('\n');
    return this;
  }

  /** Writes a sample with a timestamp. */
  MetricsTextWriter sample(Instant timestamp, double value, String... labels) {
    write(value, labels);
    out.append(' ').append(timestamp.toEpochMilli()).append('\n');
    return this;
  }

  /**
   * Writes a histogram.
   *
   * @param counts the cumulative count for each bound
   */
  MetricsTextWriter histogram(
      List<Double> bounds, List<Long> counts, long count, double sum, String... labels) {
    String name = family;
    String[] bucketLabels = Arrays.copyOf(labels, labels.length + 2);
    bucketLabels[labels.length] = "le";
    family = name + "_bucket";
    for (int i = 0; i < bounds.size(); i++) {
      bucketLabels[labels.length + 1] = bounds.get(i).toString().replaceFirst("\\.0$", "");
      sample(counts.get(i), bucketLabels);
    }
    bucketLabels[labels.length + 1] = "+Inf";
    sample(count, bucketLabels);
    family = name + "_sum";
    sample(sum, labels);
    family = name + "_count";
    sample(count, labels);
    family = name;
    return this;
  }

  private void write(double value, String... labels) {
    out.append(family);
    for (int i = 0; i < labels.length; i += 2) {
      out.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
      out.append(labels[i + 1].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
      out.append('"');
    }
    out.append(labels.length == 0 ? " " : "} ").append(value);
  }

  byte[] bytes() {
    return out.toString().getBytes(StandardCharsets.UTF_8);
  }
}
