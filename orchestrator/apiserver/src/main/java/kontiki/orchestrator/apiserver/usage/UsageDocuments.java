package kontiki.orchestrator.apiserver.usage;

import java.time.InstantSource;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import org.jspecify.annotations.Nullable;

/** Builds NodeMetrics and PodMetrics objects from kubelet stats. Thread-safe. */
final class UsageDocuments {
  private final InstantSource clock;

  UsageDocuments(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Returns the metrics of a node or pod, without kind and apiVersion, or null if there are none.
   */
  @Nullable JsonObject of(CachedObject object, NodeReadings.Pair pair) {
    return object.namespace().isEmpty() ? node(object, pair) : pod(object, pair);
  }

  private @Nullable JsonObject node(CachedObject node, NodeReadings.Pair pair) {
    Sample now = pair.now().node();
    Usage usage = now == null ? null : Usage.between(pair.before().node(), now);
    return usage == null ? null : head(node, usage).put("usage", usage.amounts());
  }

  /** A pod uses the timestamp of its earliest container sample. */
  private @Nullable JsonObject pod(CachedObject pod, NodeReadings.Pair pair) {
    String key = pod.namespace() + "/" + pod.name();
    Map<String, Sample> before = pair.before().pods().getOrDefault(key, Map.of());
    JsonArray containers = new JsonArray();
    Usage first = null;
    for (var each : pair.now().pods().getOrDefault(key, Map.of()).entrySet()) {
      Usage usage = Usage.between(before.get(each.getKey()), each.getValue());
      if (usage == null) {
        return null;
      }
      first = first == null || usage.at().isBefore(first.at()) ? usage : first;
      containers.append(JsonObject.of("name", each.getKey(), "usage", usage.amounts()));
    }
    return first == null ? null : head(pod, first).put("containers", containers);
  }

  private JsonObject head(CachedObject object, Usage usage) {
    JsonObject metadata = JsonObject.of("name", object.name());
    if (!object.namespace().isEmpty()) {
      metadata.put("namespace", object.namespace());
    }
    metadata.put("creationTimestamp", Timestamps.seconds(clock.instant()));
    if (!object.labels().isEmpty()) {
      metadata.put("labels", object.labels());
    }
    return JsonObject.of(
        "metadata",
        metadata,
        "timestamp",
        Timestamps.seconds(usage.at()),
        "window",
        GoDuration.format(usage.window().toMillis() * 1_000_000));
  }
}
