package kontiki.node.kubelet.stats;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Computes the current CPU usage from two samples that are at least {@link #MIN_INTERVAL} apart.
 * Entries expire when they have not been queried for {@link #EXPIRY}. Thread-safe.
 */
final class CpuRateTracker {
  static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
  static final Duration EXPIRY = Duration.ofMinutes(10);

  private record Sample(CpuMemoryUsage usage, OptionalLong nanoCores) {}

  private final Map<String, Sample> samples = new LinkedHashMap<>();

  /** Returns the CPU usage in nanocores, or empty for the first sample of an ID. */
  synchronized OptionalLong nanoCores(String id, CpuMemoryUsage usage) {
    Sample before = samples.get(id);
    if (before == null) {
      removeOlderThan(usage.at().minus(EXPIRY));
      samples.put(id, new Sample(usage, OptionalLong.empty()));
      return OptionalLong.empty();
    }
    Duration elapsed = Duration.between(before.usage.at(), usage.at());
    if (elapsed.plus(MIN_INTERVAL).isNegative()) {
      // The clock was set back, so the next interval starts here.
      samples.put(id, new Sample(usage, before.nanoCores));
    }
    if (elapsed.compareTo(MIN_INTERVAL) < 0) {
      return before.nanoCores;
    }
    double delta = Math.max(0, usage.cpuNanos() - before.usage.cpuNanos());
    OptionalLong rate = OptionalLong.of(Math.round(delta * 1e9 / elapsed.toNanos()));
    samples.put(id, new Sample(usage, rate));
    return rate;
  }

  private void removeOlderThan(Instant before) {
    samples.values().removeIf(each -> each.usage.at().isBefore(before));
  }
}
