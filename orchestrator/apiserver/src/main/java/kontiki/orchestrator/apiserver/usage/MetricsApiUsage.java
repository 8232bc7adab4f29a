package kontiki.orchestrator.apiserver.usage;

import java.time.Duration;
import java.time.Instant;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * CPU and memory usage over a time window.
 *
 * @param timestamp the end of the window
 * @param window the period over which CPU usage was measured
 * @param nanoCores the average CPU usage over the window
 */
record MetricsApiUsage(Instant timestamp, Duration window, long nanoCores, long memoryBytes) {
  /** Sample timestamps are too imprecise for a shorter window. */
  private static final Duration WINDOW_MIN = Duration.ofMillis(500);

  private static final long SECOND_NANOS = 1_000_000_000;

  /**
   * Computes the usage between two samples. If the first is missing or predates a restart, measures
   * from the start time.
   *
   * @return null if the window would be too short
   */
  static @Nullable MetricsApiUsage between(@Nullable UsageSample before, UsageSample now) {
    UsageSample from =
        before != null
                && !now.startTime().isAfter(before.timestamp())
                && before.cpuNanos() <= now.cpuNanos()
            ? before
            : new UsageSample(now.startTime(), now.startTime(), 0, 0);
    Duration window = Duration.between(from.timestamp(), now.timestamp());
    if (window.compareTo(WINDOW_MIN) < 0) {
      return null;
    }
    double seconds = (double) window.toNanos() / SECOND_NANOS;
    long nanoCores = Math.round((now.cpuNanos() - from.cpuNanos()) / seconds);
    return new MetricsApiUsage(now.timestamp(), window, nanoCores, now.memoryBytes());
  }

  /** Returns the usage in the API's format, in nanocores and kibibytes. */
  JsonObject toResourceList() {
    return JsonObject.of("cpu", nanoCores + "n", "memory", memoryBytes / 1024 + "Ki");
  }
}
