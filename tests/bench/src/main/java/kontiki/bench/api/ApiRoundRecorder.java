package kontiki.bench.api;

import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;

/** Records the latencies, bytes and errors of one round. Thread-safe. */
final class ApiRoundRecorder {
  private static final long MIN_NANOS = 1_000;
  private static final long MAX_NANOS = Duration.ofMinutes(10).toNanos();
  private static final int DIGITS = 3;

  private final AtomicHistogram latencies = new AtomicHistogram(MIN_NANOS, MAX_NANOS, DIGITS);
  private final LongAdder operations = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final ConcurrentHashMap<String, LongAdder> errors = new ConcurrentHashMap<>();

  /** Records bytes that do not belong to a single operation. */
  void recordBytes(long size) {
    bytes.add(size);
  }

  void recordSuccess(long latencyNanos, long size) {
    latencies.recordValue(Math.clamp(latencyNanos, 0, MAX_NANOS));
    operations.increment();
    bytes.add(size);
  }

  void recordError(String code) {
    recordError(code, 1);
  }

  void recordError(String code, long count) {
    if (count > 0) {
      errors.computeIfAbsent(code, _ -> new LongAdder()).add(count);
    }
  }

  long operations() {
    return operations.sum();
  }

  ApiRoundResult toResult(double seconds, ProcessUsage serverUsage) {
    var byCode = new TreeMap<String, Long>();
    errors.forEach((code, count) -> byCode.put(code, count.sum()));
    return new ApiRoundResult(
        operations(), bytes.sum(), seconds, latencies.copy(), byCode, serverUsage);
  }
}
