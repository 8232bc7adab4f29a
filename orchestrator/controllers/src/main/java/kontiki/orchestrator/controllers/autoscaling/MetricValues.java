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
final class MetricValues {
  private static final long WINDOW_SECONDS = 60;

  private MetricValues() {}

  static Reading ofPods(JsonObject list) {
    Map<String, Reading.OfPod> values = new HashMap<>();
    for (JsonObject item : list.objects("items")) {
      String pod = item.stringAt("describedObject", "name");
      Instant at = Timestamps.parse(item.string("timestamp", ""));
      if (pod != null) {
        Duration window = Duration.ofSeconds(item.integer("windowSeconds", WINDOW_SECONDS));
        values.put(pod, new Reading.OfPod(milli(item), at == null ? Instant.EPOCH : at, window));
      }
    }
    return values.isEmpty() ? none("custom") : new Reading.OfPods(values);
  }

  static Reading ofObject(JsonObject list) {
    List<JsonObject> items = list.objects("items");
    return items.isEmpty() ? none("custom") : new Reading.Total(milli(items.getFirst()));
  }

  static Reading sum(JsonObject list) {
    List<JsonObject> items = list.objects("items");
    return items.isEmpty()
        ? none("external")
        : new Reading.Total(items.stream().mapToLong(MetricValues::milli).sum());
  }

  private static Reading none(String api) {
    return new Reading.Failed("no metrics returned from " + api + " metrics API");
  }

  private static long milli(JsonObject item) {
    return Quantity.parse(item.string("value", "0")).milli();
  }
}
