package kontiki.bench.kv;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * Accumulates the latencies and errors of one connection. Thread-safe and cheap: the histogram's
 * counters are atomic, because another thread may report a failure, but uncontended, because a
 * connection's responses arrive on one event loop. A Recorder would add synchronization to each
 * sample to allow concurrent reads, which is unnecessary because the histogram is read once, after
 * the round.
 */
final class BenchConnectionStats {
  /** Latencies are recorded with a resolution of one microsecond and three significant digits. */
  private static final long MIN_NANOS = 1_000;

  private static final long MAX_NANOS = Duration.ofMinutes(10).toNanos();
  private static final int DIGITS = 3;

  private final AtomicHistogram histogram = new AtomicHistogram(MIN_NANOS, MAX_NANOS, DIGITS);
  private final long intervalNanos;
  private final LongAdder operations = new LongAdder();
  private final LongAdder inTime = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final ConcurrentHashMap<String, LongAdder> errors = new ConcurrentHashMap<>();

  /** Takes the interval between two requests of a paced client, or 0 for no rate limit. */
  BenchConnectionStats(long intervalNanos) {
    this.intervalNanos = intervalNanos;
  }

  void recordSuccess(long latencyNanos, long size, boolean isInTime) {
    histogram.recordValueWithExpectedInterval(
        Math.clamp(latencyNanos, 0, MAX_NANOS), intervalNanos);
    operations.increment();
    if (isInTime) {
      inTime.increment();
      bytes.add(size);
    }
  }

  void recordFailure(String code) {
    recordFailure(code, 1);
  }

  /** Adds to an error count. A negative count retracts earlier errors. */
  void recordFailure(String code, long count) {
    errors.computeIfAbsent(code, _ -> new LongAdder()).add(count);
  }

  long operations() {
    return operations.sum();
  }

  long failures() {
    return errors.values().stream().mapToLong(LongAdder::sum).sum();
  }

  /** Merges the stats of all connections for a round of the given length. */
  static RoundResult toRoundResult(List<BenchConnectionStats> allStats, double seconds) {
    var merged = new Histogram(MIN_NANOS, MAX_NANOS, DIGITS);
    var errors = new TreeMap<String, Long>();
    for (var stats : allStats) {
      merged.add(stats.histogram);
      stats.errors.forEach((code, count) -> errors.merge(code, count.sum(), Long::sum));
    }
    errors.values().removeIf(count -> count == 0);
    return new RoundResult(
        allStats.stream().mapToLong(BenchConnectionStats::operations).sum(),
        allStats.stream().mapToLong(stats -> stats.inTime.sum()).sum() / seconds,
        allStats.stream().mapToLong(stats -> stats.bytes.sum()).sum() / seconds,
        RoundResult.Latency.of(merged),
        errors);
  }
}
