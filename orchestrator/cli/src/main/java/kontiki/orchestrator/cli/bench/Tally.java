package kontiki.orchestrator.cli.bench;

import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;

/** Records the latencies, bytes and errors of one round. Thread-safe. */
final class Tally {
  private static final long LEAST_NANOS = 1_000;
  private static final long MOST_NANOS = Duration.ofMinutes(10).toNanos();
  private static final int DIGITS = 3;

  private final AtomicHistogram latencies = new AtomicHistogram(LEAST_NANOS, MOST_NANOS, DIGITS);
  private final LongAdder operations = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final ConcurrentHashMap<String, LongAdder> errors = new ConcurrentHashMap<>();

  /** Records bytes that do not belong to a single operation. */
  void received(long size) {
    bytes.add(size);
  }

  void done(long latencyNanos, long size) {
    latencies.recordValue(Math.clamp(latencyNanos, 0, MOST_NANOS));
    operations.increment();
    bytes.add(size);
  }

  void failed(String code) {
    failed(code, 1);
  }

  void failed(String code, long count) {
    if (count > 0) {
      errors.computeIfAbsent(code, _ -> new LongAdder()).add(count);
    }
  }

  long operations() {
    return operations.sum();
  }

  Round round(double seconds, Usage cost) {
    var byCode = new TreeMap<String, Long>();
    errors.forEach((code, count) -> byCode.put(code, count.sum()));
    return new Round(operations(), bytes.sum(), seconds, latencies.copy(), byCode, cost);
  }
}
