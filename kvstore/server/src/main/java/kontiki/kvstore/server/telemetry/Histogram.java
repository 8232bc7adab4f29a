package kontiki.kvstore.server.telemetry;

import java.util.concurrent.atomic.LongAdder;

/**
 * A Prometheus-style histogram. Thread-safe; recording is lock-free and does not allocate. A
 * concurrent reader may miss the latest values but never counts one twice.
 */
public final class Histogram {
  private static final double NANOS_PER_SECOND = 1e9;

  private final double[] bounds;
  private final long[] limits;
  private final double unit;
  private final LongAdder[] counts;
  private final LongAdder sum = new LongAdder();

  private Histogram(double[] bounds, double unit) {
    this.bounds = bounds;
    this.unit = unit;
    this.limits = new long[bounds.length];
    this.counts = new LongAdder[bounds.length + 1];
    for (int i = 0; i < bounds.length; i++) {
      limits[i] = Math.round(bounds[i] * unit);
    }
    for (int i = 0; i < counts.length; i++) {
      counts[i] = new LongAdder();
    }
  }

  /**
   * Creates a histogram of durations, recorded in nanoseconds and exported in seconds.
   *
   * @param bounds in seconds, strictly increasing
   */
  public static Histogram seconds(double... bounds) {
    return new Histogram(bounds.clone(), NANOS_PER_SECOND);
  }

  /** Creates a histogram of durations, recorded in nanoseconds and exported in milliseconds. */
  public static Histogram milliseconds(double... bounds) {
    return new Histogram(bounds.clone(), NANOS_PER_SECOND / 1000);
  }

  /** Creates a histogram of integers, exported unscaled. */
  public static Histogram numbers(double... bounds) {
    return new Histogram(bounds.clone(), 1);
  }

  /** Returns {@code count} bucket bounds that start at {@code first} and double each time. */
  public static double[] exponentialBuckets(double first, int count) {
    double[] bounds = new double[count];
    double bound = first;
    for (int i = 0; i < count; i++) {
      bounds[i] = bound;
      bound *= 2;
    }
    return bounds;
  }

  /** Adds the value to the first bucket whose bound is at least the value. */
  public void record(long value) {
    int bucket = 0;
    while (bucket < limits.length && value > limits[bucket]) {
      bucket++;
    }
    counts[bucket].increment();
    sum.add(value);
  }

  double[] bounds() {
    return bounds;
  }

  /** Returns the cumulative count for each bound, followed by the total count. */
  long[] cumulative() {
    long[] cumulative = new long[counts.length];
    long total = 0;
    for (int i = 0; i < counts.length; i++) {
      total += counts[i].sum();
      cumulative[i] = total;
    }
    return cumulative;
  }

  /** Returns the sum in the exported unit. */
  double sum() {
    return sum.sum() / unit;
  }
}
