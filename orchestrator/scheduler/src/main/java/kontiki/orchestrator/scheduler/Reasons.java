package kontiki.orchestrator.scheduler;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.scheduler.plugin.Verdict;

/**
 * Counts the nodes for each rejection reason and formats the message as kube-scheduler does. Not
 * thread-safe.
 */
final class Reasons {
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Set<String> ofPod = new TreeSet<>();

  void add(String reason, int nodes) {
    if (nodes > 0) {
      counts.merge(reason, nodes, Integer::sum);
    }
  }

  void add(Verdict.Refused verdict) {
    for (String reason : verdict.reasons()) {
      if (verdict.isOfPod()) {
        ofPod.add(reason);
      } else {
        add(reason, 1);
      }
    }
  }

  String message(int nodes) {
    String list =
        Stream.concat(
                ofPod.stream(),
                counts.entrySet().stream().map(e -> e.getValue() + " " + e.getKey()).sorted())
            .collect(Collectors.joining(", "));
    return "0/" + nodes + " nodes are available: " + list + ".";
  }
}
