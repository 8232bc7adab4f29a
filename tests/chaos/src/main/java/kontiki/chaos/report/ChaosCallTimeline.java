package kontiki.chaos.report;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.AbstractHistogram;
import org.HdrHistogram.IntCountsHistogram;

/**
 * Counts calls by kind and time, initially in one-second buckets. Beyond {@value #MAX_BUCKETS}
 * buckets, adjacent pairs are merged so that memory does not grow with the run.
 */
final class ChaosCallTimeline {
  static final int MAX_BUCKETS = 600;

  /** The number of chart colours. Further kinds are grouped under {@link #OTHER}. */
  static final int MAX_KINDS = 8;

  static final String OTHER = "other";

  /** The calls of one kind that returned within one interval. */
  static final class Bucket {
    /** With one significant digit, a percentile is at most 7% too high. */
    private final AbstractHistogram latencies = new IntCountsHistogram(1);

    long maxNanos;
    long notAcknowledged;

    void addAcknowledged(long nanos) {
      latencies.recordValue(Math.max(0, nanos));
      maxNanos = Math.max(maxNanos, nanos);
    }

    long acknowledged() {
      return latencies.getTotalCount();
    }

    /** Returns a percentile of the latencies of acknowledged calls, in nanoseconds. */
    long percentile(double percent) {
      return Math.min(maxNanos, latencies.getValueAtPercentile(percent));
    }

    private void add(Bucket later) {
      latencies.add(later.latencies);
      maxNanos = Math.max(maxNanos, later.maxNanos);
      notAcknowledged += later.notAcknowledged;
    }
  }

  /** The data for one kind of operation. */
  static final class Series {
    final Map<RecordedCall.Status, Long> calls = new EnumMap<>(RecordedCall.Status.class);

    /** In time order, from the start of the run. */
    final List<Bucket> buckets = new ArrayList<>();

    long calls(RecordedCall.Status status) {
      return calls.getOrDefault(status, 0L);
    }

    Bucket total() {
      var all = new Bucket();
      buckets.forEach(all::add);
      return all;
    }

    private Bucket at(int index) {
      while (buckets.size() <= index) {
        buckets.add(new Bucket());
      }
      return buckets.get(index);
    }

    private void mergeBuckets() {
      var merged = new ArrayList<Bucket>();
      for (int i = 0; i < buckets.size(); i += 2) {
        var bucket = buckets.get(i);
        if (i + 1 < buckets.size()) {
          bucket.add(buckets.get(i + 1));
        }
        merged.add(bucket);
      }
      buckets.clear();
      buckets.addAll(merged);
    }
  }

  private final Map<String, Series> kinds = new TreeMap<>();
  private long bucketSeconds = 1;

  void add(RecordedCall call) {
    while (index(call) >= MAX_BUCKETS) {
      bucketSeconds *= 2;
      kinds.values().forEach(Series::mergeBuckets);
    }
    boolean isKnown = kinds.containsKey(call.kind()) || kinds.size() < MAX_KINDS - 1;
    var kind = kinds.computeIfAbsent(isKnown ? call.kind() : OTHER, _ -> new Series());
    kind.calls.merge(call.status(), 1L, Long::sum);
    var bucket = kind.at((int) index(call));
    if (call.status() == RecordedCall.Status.ACKNOWLEDGED) {
      bucket.addAcknowledged(call.latencyNanos());
    } else {
      bucket.notAcknowledged++;
    }
  }

  private long index(RecordedCall call) {
    return Math.max(0, call.endNanos()) / 1_000_000_000 / bucketSeconds;
  }

  /** Returns the series, sorted by operation name. */
  Map<String, Series> kinds() {
    return kinds;
  }

  long bucketSeconds() {
    return bucketSeconds;
  }

  long calls() {
    return kinds.values().stream()
        .flatMap(kind -> kind.calls.values().stream())
        .mapToLong(Long::longValue)
        .sum();
  }

  long calls(RecordedCall.Status status) {
    return kinds.values().stream().mapToLong(kind -> kind.calls(status)).sum();
  }
}
