package kontiki.kvstore.server.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.MetricsWriter;

/** A counter with one label whose number of values is limited. Thread-safe. */
final class LabeledCounter {
  /** Further values are counted as {@link #UNKNOWN}. */
  static final int MAX_VALUES = 32;

  static final String UNKNOWN = "unknown";

  private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

  void increment(String value) {
    LongAdder count = counts.get(value);
    if (count == null) {
      count =
          counts.computeIfAbsent(
              counts.size() < MAX_VALUES ? value : UNKNOWN, _ -> new LongAdder());
    }
    count.increment();
  }

  void write(MetricsWriter.Family family, String label, String... otherLabels) {
    counts.forEach((value, count) ->
        family.sample(count.sum(), MetricsWriter.concat(otherLabels, label, value)));
  }
}
