package kontiki.orchestrator.apiserver.usage;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * One stats summary from a kubelet.
 *
 * @param node null if the summary has no node stats
 * @param pods the samples by {@code namespace/name} and then by container name
 */
record Reading(@Nullable Sample node, Map<String, Map<String, Sample>> pods) {
  /** Parses a {@code /stats/summary} response. Omits pods in which any container has no stats. */
  static Reading of(JsonObject summary) {
    Map<String, Map<String, Sample>> pods = new HashMap<>();
    for (JsonObject pod : summary.objects("pods")) {
      Map<String, Sample> containers = new LinkedHashMap<>();
      boolean complete = true;
      for (JsonObject container : pod.objects("containers")) {
        Sample sample = Sample.of(container);
        if (sample == null) {
          complete = false;
        } else {
          containers.put(container.string("name", ""), sample);
        }
      }
      if (complete && !containers.isEmpty()) {
        JsonObject named = pod.ensureObject("podRef");
        pods.put(named.string("namespace", "") + "/" + named.string("name", ""), containers);
      }
    }
    return new Reading(Sample.of(summary.ensureObject("node")), pods);
  }
}
