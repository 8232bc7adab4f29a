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
record ScrapedKubeletStats(@Nullable UsageSample node, Map<String, Map<String, UsageSample>> pods) {
  /** Parses a {@code /stats/summary} response. Omits pods in which any container has no stats. */
  static ScrapedKubeletStats of(JsonObject summary) {
    Map<String, Map<String, UsageSample>> pods = new HashMap<>();
    for (JsonObject pod : summary.objects("pods")) {
      Map<String, UsageSample> containers = new LinkedHashMap<>();
      boolean complete = true;
      for (JsonObject container : pod.objects("containers")) {
        UsageSample sample = UsageSample.of(container);
        if (sample == null) {
          complete = false;
        } else {
          containers.put(container.string("name", ""), sample);
        }
      }
      if (complete && !containers.isEmpty()) {
        JsonObject podRef = pod.ensureObject("podRef");
        pods.put(podRef.string("namespace", "") + "/" + podRef.string("name", ""), containers);
      }
    }
    return new ScrapedKubeletStats(UsageSample.of(summary.ensureObject("node")), pods);
  }
}
