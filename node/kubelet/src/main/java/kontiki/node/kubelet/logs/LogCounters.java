package kontiki.node.kubelet.logs;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts the bytes of log files that were deleted, as stored on disk. Thread-safe. */
public final class LogCounters {
  /** Why a file was deleted. */
  public enum Reason {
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

  public long evictedBytes(Reason reason) {
    return Objects.requireNonNull(evicted.get(reason)).sum();
  }

  void evicted(Reason reason, long bytes) {
    Objects.requireNonNull(evicted.get(reason)).add(bytes);
  }
}
