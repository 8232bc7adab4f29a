package kontiki.orchestrator.apiserver.usage;

import java.time.Instant;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * The resource usage of a node or container at one point in time.
 *
 * @param since when the node or container started
 * @param cpuNanos the cumulative CPU time since the start
 * @param memoryBytes the current working set
 */
record Sample(Instant at, Instant since, long cpuNanos, long memoryBytes) {
  /** Parses the stats of a node or container. Returns null if a field is missing. */
  static @Nullable Sample of(JsonObject stats) {
    String time = stats.stringAt("cpu", "time");
    Instant at = time == null ? null : Timestamps.parse(time);
    Instant since = Timestamps.parse(stats.string("startTime", ""));
    Long cpu = stats.integerAt("cpu", "usageCoreNanoSeconds");
    Long memory = stats.integerAt("memory", "workingSetBytes");
    return at == null || since == null || cpu == null || memory == null
        ? null
        : new Sample(at, since, cpu, memory);
  }
}
