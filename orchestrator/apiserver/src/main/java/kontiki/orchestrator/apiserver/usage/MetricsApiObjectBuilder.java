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
final class MetricsApiObjectBuilder {
  private final InstantSource clock;

  MetricsApiObjectBuilder(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns a node's or pod's metrics, without kind and apiVersion, or null if there are none. */
  @Nullable JsonObject of(CachedObject object, KubeletStatsScraper.SummaryPair pair) {
    return object.namespace().isEmpty() ? node(object, pair) : pod(object, pair);
  }

  private @Nullable JsonObject node(CachedObject node, KubeletStatsScraper.SummaryPair pair) {
    UsageSample now = pair.now().node();
    MetricsApiUsage usage = now == null ? null : MetricsApiUsage.between(pair.before().node(), now);
    return usage == null ? null : newMetrics(node, usage).put("usage", usage.toResourceList());
  }

  /** A pod uses the timestamp of its earliest container sample. */
  private @Nullable JsonObject pod(CachedObject pod, KubeletStatsScraper.SummaryPair pair) {
    String key = pod.namespace() + "/" + pod.name();
    Map<String, UsageSample> before = pair.before().pods().getOrDefault(key, Map.of());
    JsonArray containers = new JsonArray();
    MetricsApiUsage earliest = null;
    for (var each : pair.now().pods().getOrDefault(key, Map.of()).entrySet()) {
      MetricsApiUsage usage = MetricsApiUsage.between(before.get(each.getKey()), each.getValue());
      if (usage == null) {
        return null;
      }
      earliest =
          earliest == null || usage.timestamp().isBefore(earliest.timestamp()) ? usage : earliest;
      containers.append(JsonObject.of("name", each.getKey(), "usage", usage.toResourceList()));
    }
    return earliest == null ? null : newMetrics(pod, earliest).put("containers", containers);
  }

  private JsonObject newMetrics(CachedObject object, MetricsApiUsage usage) {
    JsonObject metadata = JsonObject.of("name", object.name());
    metadata.putUnlessEmpty("namespace", object.namespace());
    metadata.put("creationTimestamp", Timestamps.seconds(clock.instant()));
    metadata.putUnlessEmpty("labels", object.labels());
    return new JsonObject()
        .put("metadata", metadata)
        .put("timestamp", Timestamps.seconds(usage.timestamp()))
        .put("window", GoDuration.format(usage.window().toMillis() * 1_000_000));
  }
}
