package kontiki.orchestrator.apiserver.usage;

import java.time.Instant;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * The resource usage of a node or container at one point in time.
 *
 * @param startTime when the node or container started
 * @param cpuNanos the cumulative CPU time since the start
 * @param memoryBytes the current working set
 */
record UsageSample(Instant timestamp, Instant startTime, long cpuNanos, long memoryBytes) {
  /** Parses the stats of a node or container. Returns null if a field is missing. */
  static @Nullable UsageSample of(JsonObject stats) {
    String time = stats.stringAt("cpu", "time");
    Instant timestamp = time == null ? null : Timestamps.parse(time);
    Instant startTime = Timestamps.parse(stats.string("startTime", ""));
    Long cpu = stats.integerAt("cpu", "usageCoreNanoSeconds");
    Long memory = stats.integerAt("memory", "workingSetBytes");
    return timestamp == null || startTime == null || cpu == null || memory == null
        ? null
        : new UsageSample(timestamp, startTime, cpu, memory);
  }
}
