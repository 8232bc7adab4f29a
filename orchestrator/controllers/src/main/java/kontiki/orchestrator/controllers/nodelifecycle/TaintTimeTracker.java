package kontiki.orchestrator.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks when each node's taints were added. For user taints without {@code timeAdded}, this is
 * when they were first observed. Thread-safe.
 */
final class TaintTimeTracker {
  /** Keyed by node name. */
  private final Map<String, Map<Taint, Instant>> firstSeen = new ConcurrentHashMap<>();

  /** Returns the node's current taints with {@code timeAdded} set, and forgets removed taints. */
  List<Taint> observe(Node node, Instant now) {
    Map<Taint, Instant> times = new LinkedHashMap<>();
    Map<Taint, Instant> before =
        firstSeen.getOrDefault(node.getMetadata().getName(), Map.<Taint, Instant>of());
    for (Taint taint : NodeHealth.taints(node)) {
      times.put(taint, before.getOrDefault(taint, now));
    }
    if (times.isEmpty()) {
      firstSeen.remove(node.getMetadata().getName());
    } else {
      firstSeen.put(node.getMetadata().getName(), times);
    }
    return times.entrySet().stream()
        .map(entry ->
            entry.getKey().getTimeAdded() != null
                ? entry.getKey()
                : new TaintBuilder(entry.getKey())
                    .withTimeAdded(entry.getValue().toString())
                    .build())
        .toList();
  }

  void forget(String node) {
    firstSeen.remove(node);
  }
}
