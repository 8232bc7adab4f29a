package kontiki.node.kubelet.stats;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Computes the current CPU usage from two samples that are at least {@link #SHORTEST} apart.
 * Entries expire when they have not been queried for {@link #FORGOTTEN}. Thread-safe.
 */
final class Rates {
  static final Duration SHORTEST = Duration.ofSeconds(1);
  static final Duration FORGOTTEN = Duration.ofMinutes(10);

  private record Known(Usage usage, OptionalLong nanoCores) {}

  private final Map<String, Known> known = new LinkedHashMap<>();

  /** Returns the CPU usage in nanocores, or empty for the first sample of an ID. */
  synchronized OptionalLong nanoCores(String of, Usage usage) {
    Known before = known.get(of);
    if (before == null) {
      forget(usage.at().minus(FORGOTTEN));
      known.put(of, new Known(usage, OptionalLong.empty()));
      return OptionalLong.empty();
    }
    Duration passed = Duration.between(before.usage.at(), usage.at());
    if (passed.compareTo(SHORTEST) < 0) {
      return before.nanoCores;
    }
    double grown = Math.max(0, usage.cpuNanos() - before.usage.cpuNanos());
    OptionalLong rate = OptionalLong.of(Math.round(grown * 1e9 / passed.toNanos()));
    known.put(of, new Known(usage, rate));
    return rate;
  }

  private void forget(Instant before) {
    known.values().removeIf(each -> each.usage.at().isBefore(before));
  }
}
