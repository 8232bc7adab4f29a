package kontiki.bench.kv;

import java.util.SortedMap;
import org.HdrHistogram.Histogram;

/**
 * The measurements of one round.
 *
 * @param operations the number of completed requests or delivered events
 * @param perSecond the rate of the operations that completed within the round's time
 * @param bytesPerSecond the key and value throughput of those operations
 * @param errors the error counts by code
 */
record RoundResult(
    long operations,
    double perSecond,
    double bytesPerSecond,
    Latency latency,
    SortedMap<String, Long> errors) {

  /**
   * Latencies in nanoseconds, including operations that completed after the round's time.
   *
   * @param deviation the standard deviation
   */
  record Latency(long p50, long p90, long p99, long p999, long max, long deviation) {
    static Latency of(Histogram histogram) {
      return new Latency(
          histogram.getValueAtPercentile(50),
          histogram.getValueAtPercentile(90),
          histogram.getValueAtPercentile(99),
          histogram.getValueAtPercentile(99.9),
          histogram.getMaxValue(),
          Math.round(histogram.getStdDeviation()));
    }
  }

  long failed() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }
}
