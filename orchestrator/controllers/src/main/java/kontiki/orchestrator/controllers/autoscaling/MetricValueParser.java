package kontiki.orchestrator.controllers.autoscaling;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.api.value.Timestamps;

/** Parses the value lists returned by the custom and external metrics APIs. Pure. */
final class MetricValueParser {
  private static final long WINDOW_SECONDS = 60;

  private MetricValueParser() {}

  static MetricReading ofPods(JsonObject list) {
    Map<String, MetricReading.PodValue> values = new HashMap<>();
    for (JsonObject item : list.objects("items")) {
      String pod = item.stringAt("describedObject", "name");
      Instant at = Timestamps.parse(item.string("timestamp", ""));
      if (pod != null) {
        Duration window = Duration.ofSeconds(item.integer("windowSeconds", WINDOW_SECONDS));
        values.put(
            pod, new MetricReading.PodValue(milli(item), at == null ? Instant.EPOCH : at, window));
      }
    }
    return values.isEmpty() ? none("custom") : new MetricReading.PerPod(values);
  }

  static MetricReading ofObject(JsonObject list) {
    List<JsonObject> items = list.objects("items");
    return items.isEmpty() ? none("custom") : new MetricReading.Total(milli(items.getFirst()));
  }

  static MetricReading sum(JsonObject list) {
    List<JsonObject> items = list.objects("items");
    return items.isEmpty()
        ? none("external")
        : new MetricReading.Total(items.stream().mapToLong(MetricValueParser::milli).sum());
  }

  private static MetricReading none(String api) {
    return new MetricReading.Failed("no metrics returned from " + api + " metrics API");
  }

  private static long milli(JsonObject item) {
    return Quantity.parse(item.string("value", "0")).milli();
  }
}
