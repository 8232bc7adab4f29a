package kontiki.bench.api;

import java.util.SortedMap;
import org.HdrHistogram.Histogram;

/**
 * The measurements of one benchmark round.
 *
 * @param operations the completed requests or delivered events
 * @param bytes the total size of their bodies
 * @param latencies in nanoseconds
 * @param errors the error counts by code
 * @param serverUsage the server's resource usage during the round, with NaN for unreported values
 */
record ApiRoundResult(
    long operations,
    long bytes,
    double seconds,
    Histogram latencies,
    SortedMap<String, Long> errors,
    ProcessUsage serverUsage) {

  long failed() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }
}
