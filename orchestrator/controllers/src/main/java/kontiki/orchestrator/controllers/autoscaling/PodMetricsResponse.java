package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/** Pod metrics from the resource metrics API, or why there are none (empty on success). */
record PodMetricsResponse(List<JsonObject> pods, String failure) {
  static PodMetricsResponse of(JsonObject list) {
    List<JsonObject> pods = list.objects("items");
    return new PodMetricsResponse(
        pods, pods.isEmpty() ? "no metrics returned from resource metrics API" : "");
  }

  static PodMetricsResponse failed(String reason) {
    return new PodMetricsResponse(List.of(), reason);
  }

  /** Returns the values of a Resource or ContainerResource metric. */
  MetricReading of(MetricSpec metric) {
    if (!failure.isEmpty()) {
      return new MetricReading.Failed(failure);
    }
    try {
      return new MetricReading.PerPod(values(metric));
    } catch (IllegalArgumentException e) {
      return new MetricReading.Failed(
          "the resource metrics API returned an invalid quantity: " + e.getMessage());
    }
  }

  private Map<String, MetricReading.PodValue> values(MetricSpec metric) {
    boolean isPodLevel = metric.getType().equals("Resource");
    String resource =
        isPodLevel ? metric.getResource().getName() : metric.getContainerResource().getName();
    String container = isPodLevel ? null : metric.getContainerResource().getContainer();
    Map<String, MetricReading.PodValue> values = new HashMap<>();
    for (JsonObject pod : pods) {
      Long milli = milli(pod, resource, container);
      Instant at = Timestamps.parse(pod.string("timestamp", ""));
      Long window = GoDuration.parse(pod.string("window", "0s"));
      String name = pod.stringAt("metadata", "name");
      if (milli != null && at != null && window != null && name != null) {
        values.put(name, new MetricReading.PodValue(milli, at, Duration.ofNanos(window)));
      }
    }
    return values;
  }

  /** Sums the usage of the selected containers; returns null if any of them has no value. */
  private static @Nullable Long milli(JsonObject pod, String resource, @Nullable String container) {
    long sum = 0;
    boolean found = false;
    for (JsonObject each : pod.objects("containers")) {
      if (container == null || container.equals(each.string("name"))) {
        String usage = each.stringAt("usage", resource);
        if (usage == null) {
          return null;
        }
        sum += Quantity.parse(usage).milli();
        found = true;
      }
    }
    return found ? sum : null;
  }
}
