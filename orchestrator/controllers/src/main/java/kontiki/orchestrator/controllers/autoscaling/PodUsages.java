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

/**
 * The pod metrics returned by the resource metrics API.
 *
 * @param failure why there are no metrics; empty on success
 */
record PodUsages(List<JsonObject> pods, String failure) {
  static PodUsages of(JsonObject list) {
    List<JsonObject> pods = list.objects("items");
    return new PodUsages(
        pods, pods.isEmpty() ? "no metrics returned from resource metrics API" : "");
  }

  static PodUsages failed(String why) {
    return new PodUsages(List.of(), why);
  }

  /** Returns the values of a Resource or ContainerResource metric. */
  Reading of(MetricSpec metric) {
    if (!failure.isEmpty()) {
      return new Reading.Failed(failure);
    }
    try {
      return new Reading.OfPods(values(metric));
    } catch (IllegalArgumentException e) {
      return new Reading.Failed(
          "the resource metrics API returned an invalid quantity: " + e.getMessage());
    }
  }

  private Map<String, Reading.OfPod> values(MetricSpec metric) {
    boolean whole = metric.getType().equals("Resource");
    String resource =
        whole ? metric.getResource().getName() : metric.getContainerResource().getName();
    String container = whole ? null : metric.getContainerResource().getContainer();
    Map<String, Reading.OfPod> values = new HashMap<>();
    for (JsonObject pod : pods) {
      Long milli = milli(pod, resource, container);
      Instant at = Timestamps.parse(pod.string("timestamp", ""));
      Long window = GoDuration.parse(pod.string("window", "0s"));
      String name = pod.stringAt("metadata", "name");
      if (milli != null && at != null && window != null && name != null) {
        values.put(name, new Reading.OfPod(milli, at, Duration.ofNanos(window)));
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
