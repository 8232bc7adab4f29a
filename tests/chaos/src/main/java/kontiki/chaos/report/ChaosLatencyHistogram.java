package kontiki.chaos.report;

/**
 * A logarithmic histogram of call latencies with 16 buckets per doubling, so a percentile is at
 * most 7% too high. The maximum is exact.
 */
final class ChaosLatencyHistogram {
  /** About a microsecond; no network call is faster. */
  private static final int MIN_BITS = 10;

  /** About 18 minutes. */
  private static final int MAX_BITS = 40;

  private static final int SUB_BITS = 4;
  private static final int BUCKETS = (MAX_BITS - MIN_BITS) << SUB_BITS;

  private final int[] counts = new int[BUCKETS];
  private long total;
  private long maxNanos;

  void add(long nanos) {
    counts[bucketOf(nanos)]++;
    total++;
    maxNanos = Math.max(maxNanos, nanos);
  }

  void add(ChaosLatencyHistogram others) {
    for (int i = 0; i < BUCKETS; i++) {
      counts[i] += others.counts[i];
    }
    total += others.total;
    maxNanos = Math.max(maxNanos, others.maxNanos);
  }

  long total() {
    return total;
  }

  long maxNanos() {
    return maxNanos;
  }

  /** Returns the latency at the given percentile, or 0 if there were no calls. */
  long percentile(double percent) {
    long rank = Math.max(1, (long) Math.ceil(total * percent / 100));
    long seen = 0;
    for (int i = 0; i < BUCKETS; i++) {
      seen += counts[i];
      if (seen >= rank) {
        return Math.min(maxNanos, upperBound(i));
      }
    }
    return maxNanos;
  }

  private static int bucketOf(long nanos) {
    int bits = 63 - Long.numberOfLeadingZeros(Math.max(1, nanos));
    if (bits < MIN_BITS) {
      return 0;
    }
    if (bits >= MAX_BITS) {
      return BUCKETS - 1;
    }
    int sub = (int) (nanos >>> (bits - SUB_BITS)) & ((1 << SUB_BITS) - 1);
    return ((bits - MIN_BITS) << SUB_BITS) + sub;
  }

  private static long upperBound(int index) {
    int bits = (index >>> SUB_BITS) + MIN_BITS;
    long sub = index & ((1 << SUB_BITS) - 1);
    return ((1L << SUB_BITS) + sub + 1) << (bits - SUB_BITS);
  }
}
