package kontiki.orchestrator.controllers.objectmetrics;

import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.io.Writer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * The samples of one object in one metric family. Labels are alternating names and values. Empty
 * values are omitted, which means the same to Prometheus. If a series is added twice, the first
 * sample is kept. Not thread-safe.
 *
 * <p>The Prometheus client is not used, because it needs all samples of a family in memory at once.
 */
final class Samples {
  static final int MAX_SERIES = 500;
  static final int MAX_LABEL_VALUE_LENGTH = 512;

  private static final List<String> CONDITION_STATUSES = List.of("True", "False", "Unknown");
  private static final Pattern NOT_IN_LABEL_NAME = Pattern.compile("[^a-zA-Z0-9_]");

  private final Map<String, Double> values = new LinkedHashMap<>();

  /**
   * @throws IllegalStateException if there are more than {@link #MAX_SERIES}
   */
  void add(double value, @Nullable String... labels) {
    values.putIfAbsent(labels(labels), value);
    if (values.size() > MAX_SERIES) {
      throw new IllegalStateException("the object has more than " + MAX_SERIES + " series");
    }
  }

  void add(boolean value, @Nullable String... labels) {
    add(value ? 1 : 0, labels);
  }

  /** Adds a timestamp as Unix time, if it is set. */
  void time(@Nullable String timestamp) {
    Timestamps.parse(timestamp).ifPresent(time -> add((double) time.getEpochSecond()));
  }

  /** Adds a series for each possible value of the label, with 1 for the current value. */
  void oneOf(String label, List<String> possible, @Nullable String current) {
    if (current != null && !current.isEmpty()) {
      possible.forEach(value -> add(value.equals(current), label, value));
    }
  }

  /** Adds a series for each possible status of a condition, with 1 for the current status. */
  void condition(String label, @Nullable String current, @Nullable String... labels) {
    for (String status : CONDITION_STATUSES) {
      add(status.equals(current), concat(labels, label, status.toLowerCase(Locale.ROOT)));
    }
  }

  /** Adds a series for each resource with a known unit. */
  void resources(@Nullable Map<String, Quantity> amounts, @Nullable String... labels) {
    if (amounts == null) {
      return;
    }
    amounts.forEach((resource, amount) -> {
      String unit = unit(resource);
      if (!unit.isEmpty()) {
        String name = NOT_IN_LABEL_NAME.matcher(resource).replaceAll("_");
        add(number(amount), concat(labels, "resource", name, "unit", unit));
      }
    });
  }

  static double number(Quantity amount) {
    return kontiki.orchestrator.api.value.Quantity.parse(amount.toString()).value().doubleValue();
  }

  private static String unit(String resource) {
    return switch (resource) {
      case "cpu" -> "core";
      case "memory", "storage", "ephemeral-storage" -> "byte";
      case "pods" -> "integer";
      default -> {
        if (resource.startsWith("hugepages-") || resource.startsWith("attachable-volumes-")) {
          yield "byte";
        }
        yield resource.contains("/") && !resource.contains("kubernetes.io/") ? "integer" : "";
      }
    };
  }

  private static @Nullable String[] concat(@Nullable String[] labels, String... more) {
    @Nullable String[] all = new String[labels.length + more.length];
    System.arraycopy(labels, 0, all, 0, labels.length);
    System.arraycopy(more, 0, all, labels.length, more.length);
    return all;
  }

  /** Returns the labels in the text format, without braces. */
  static String labels(@Nullable String... labels) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < labels.length; i += 2) {
      String value = labels[i + 1];
      if (value != null && !value.isEmpty()) {
        String bounded = value.substring(0, Math.min(value.length(), MAX_LABEL_VALUE_LENGTH));
        text.append(text.isEmpty() ? "" : ",").append(labels[i]).append("=\"");
        text.append(bounded.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
        text.append('"');
      }
    }
    return text.toString();
  }

  /** Writes a line for each sample, with the object's labels first. */
  void write(Writer out, String name, String objectLabels) throws IOException {
    for (Map.Entry<String, Double> sample : values.entrySet()) {
      String labels = sample.getKey();
      double value = sample.getValue();
      out.write(name);
      out.write('{');
      out.write(objectLabels);
      out.write(labels.isEmpty() || objectLabels.isEmpty() ? "" : ",");
      out.write(labels);
      out.write("} ");
      out.write(value == (long) value ? Long.toString((long) value) : Double.toString(value));
      out.write('\n');
    }
  }

  static void writeHeader(Writer out, String name, String help) throws IOException {
    String type = name.endsWith("_total") ? "counter" : "gauge";
    out.write("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n");
  }
}
