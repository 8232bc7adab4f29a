import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import kontiki.base.metrics.Histogram;

/** Compares Kontiki's histogram with the Prometheus client's. The script histogram runs it. */
final class HistogramBenchmark {
  private static final double[] BOUNDS = Histogram.exponentialBuckets(0.001, 14);
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int ROUNDS = 10;
  private static final int VALUES = 1_000_000;
  private static final int SERIES = 1_000;

  /** With a smaller gain, the client's histogram should replace Kontiki's. */
  private static final double MIN_GAIN = 1.5;

  private HistogramBenchmark() {}

  static void main() {
    var family =
        io.prometheus.metrics.core.metrics.Histogram.builder()
            .name("took_seconds")
            .labelNames("series")
            .classicOnly()
            .withoutExemplars()
            .classicUpperBounds(BOUNDS)
            .build();
    int[] count = {0};
    Supplier<LongConsumer> client =
        () -> {
          var series = family.labelValues(Integer.toString(count[0]++));
          return nanos -> series.observe(nanos / 1e9);
        };
    Supplier<LongConsumer> own = () -> Histogram.seconds(BOUNDS)::record;

    double ownNanos = Double.MAX_VALUE;
    double clientNanos = Double.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      ownNanos = Math.min(ownNanos, nanosPerValue(own.get()));
      clientNanos = Math.min(clientNanos, nanosPerValue(client.get()));
    }
    String row = "%-18s %5.1f ns a value %6d bytes a series%n";
    System.out.printf(row, "Kontiki", ownNanos, bytesPerSeries(own));
    System.out.printf(row, "Prometheus client", clientNanos, bytesPerSeries(client));
    if (clientNanos < MIN_GAIN * ownNanos) {
      System.err.println("Kontiki's histogram is not " + MIN_GAIN + " times as fast: replace it");
      System.exit(1);
    }
  }

  /** Returns the CPU time for durations of up to 16 ms, as requests have them. */
  private static double nanosPerValue(LongConsumer histogram) {
    long start = THREADS.getCurrentThreadCpuTime();
    for (long i = 0; i < VALUES; i++) {
      histogram.accept(i * 7_919 & 0xff_ffff);
    }
    return (THREADS.getCurrentThreadCpuTime() - start) / (double) VALUES;
  }

  /** Returns what creating a series allocates. */
  private static long bytesPerSeries(Supplier<LongConsumer> factory) {
    long start = THREADS.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < SERIES; i++) {
      factory.get().accept(1);
    }
    return (THREADS.getCurrentThreadAllocatedBytes() - start) / SERIES;
  }
}
