package kontiki.orchestrator.apiserver.aggregation;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.orchestrator.apiserver.aggregation.AggregatedBackend.Condition;

/** The availability of each APIService. A deleted one is no longer exported. Thread-safe. */
final class ApiServiceMetrics {
  private final Set<String> unavailable = new HashSet<>();

  /** How often each APIService became unavailable, by reason. */
  private final Map<String, Map<String, Long>> outages = new HashMap<>();

  /** Records the results of checking all aggregated API servers, by APIService name. */
  synchronized void record(Map<String, Condition> results) {
    unavailable.retainAll(results.keySet());
    outages.keySet().retainAll(results.keySet());
    results.forEach((name, condition) -> {
      if (condition.available()) {
        unavailable.remove(name);
      } else if (unavailable.add(name)) {
        outages
            .computeIfAbsent(name, _ -> new HashMap<>())
            .merge(condition.reason(), 1L, Long::sum);
      }
    });
  }

  /** Writes the series of these APIServices, local ones included. */
  synchronized void write(MetricsWriter out, Collection<String> names) {
    Family state =
        out.gauge("aggregator_unavailable_apiservice", "1 if the APIService is unavailable.");
    Family total =
        out.counter(
            "aggregator_unavailable_apiservice_total", "Times the APIService became unavailable.");
    for (String name : names) {
      state.sample(unavailable.contains(name) ? 1 : 0, "name", name);
      outages
          .getOrDefault(name, Map.of("", 0L))
          .forEach((reason, count) -> total.sample(count, "name", name, "reason", reason));
    }
  }
}
