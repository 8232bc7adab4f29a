package kontiki.node.kubelet.logs;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.MetricsWriter;

/** Counts the bytes of log files that were deleted, as stored on disk. Thread-safe. */
final class LogCounters {
  /** Why a file was deleted. */
  enum Reason {
    SIZE,
    AGE,
    DISK_PRESSURE,
    PURGE,
    /** The file could not be written to the archive. */
    ERROR
  }

  private final Map<Reason, LongAdder> evicted = new EnumMap<>(Reason.class);

  LogCounters() {
    for (Reason reason : Reason.values()) {
      evicted.put(reason, new LongAdder());
    }
  }

  long evictedBytes(Reason reason) {
    return Objects.requireNonNull(evicted.get(reason)).sum();
  }

  void writeMetrics(MetricsWriter out) {
    MetricsWriter.Family family =
        out.counter(
            "kontiki_container_log_evicted_bytes_total",
            "Bytes of container log files that were evicted or purged, as stored on disk.");
    evicted.forEach((reason, bytes) ->
        family.sample(bytes.sum(), "reason", reason.name().toLowerCase(Locale.ROOT)));
  }

  void evicted(Reason reason, long bytes) {
    Objects.requireNonNull(evicted.get(reason)).add(bytes);
  }
}
