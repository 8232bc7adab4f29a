package kontiki.chaos.report;

/**
 * A logarithmic histogram of call latencies with 16 buckets per doubling, so a percentile is at
 * most 7% too high. The maximum is exact.
 */
final class Latencies {
  /** About a microsecond; no network call is faster. */
  private static final int LEAST_BITS = 10;

  /** About 18 minutes. */
  private static final int MOST_BITS = 40;

  private static final int SUB_BITS = 4;
  private static final int CLASSES = (MOST_BITS - LEAST_BITS) << SUB_BITS;

  private final int[] counts = new int[CLASSES];
  private long total;
  private long maxNanos;

  void add(long nanos) {
    counts[classOf(nanos)]++;
    total++;
    maxNanos = Math.max(maxNanos, nanos);
  }

  void add(Latencies others) {
    for (int i = 0; i < CLASSES; i++) {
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
    for (int i = 0; i < CLASSES; i++) {
      seen += counts[i];
      if (seen >= rank) {
        return Math.min(maxNanos, endOf(i));
      }
    }
    return maxNanos;
  }

  private static int classOf(long nanos) {
    int bits = 63 - Long.numberOfLeadingZeros(Math.max(1, nanos));
    if (bits < LEAST_BITS) {
      return 0;
    }
    if (bits >= MOST_BITS) {
      return CLASSES - 1;
    }
    int sub = (int) (nanos >>> (bits - SUB_BITS)) & ((1 << SUB_BITS) - 1);
    return ((bits - LEAST_BITS) << SUB_BITS) + sub;
  }

  private static long endOf(int index) {
    int bits = (index >>> SUB_BITS) + LEAST_BITS;
    long sub = index & ((1 << SUB_BITS) - 1);
    return ((1L << SUB_BITS) + sub + 1) << (bits - SUB_BITS);
  }
}
