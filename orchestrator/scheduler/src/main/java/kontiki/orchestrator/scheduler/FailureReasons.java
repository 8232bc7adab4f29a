package kontiki.orchestrator.scheduler;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.scheduler.plugin.FilterStatus;

/** Counts nodes by rejection reason and formats kube-scheduler's message. Not thread-safe. */
final class FailureReasons {
  private final Map<String, Integer> counts = new HashMap<>();
  private final Set<String> podLevelReasons = new TreeSet<>();

  void add(String reason, int nodes) {
    if (nodes > 0) {
      counts.merge(reason, nodes, Integer::sum);
    }
  }

  void add(FilterStatus.Rejected status) {
    for (String reason : status.reasons()) {
      if (status.isPodLevel()) {
        podLevelReasons.add(reason);
      } else {
        add(reason, 1);
      }
    }
  }

  String message(int nodes) {
    String list =
        Stream.concat(
                podLevelReasons.stream(),
                counts.entrySet().stream().map(e -> e.getValue() + " " + e.getKey()).sorted())
            .collect(Collectors.joining(", "));
    return "0/" + nodes + " nodes are available: " + list + ".";
  }
}
