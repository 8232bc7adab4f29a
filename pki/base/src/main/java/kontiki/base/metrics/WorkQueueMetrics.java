package kontiki.base.metrics;

import java.util.concurrent.atomic.LongAdder;

/** The counters of one work queue, under client-go's metric names. Thread-safe. */
public final class WorkQueueMetrics {
  private static final double NANOS_PER_SECOND = 1e9;

  /** From 10 ns to 10 s, with the rounding errors that client-go's bounds have. */
  private static final double[] BUCKETS = Histogram.exponentialBuckets(1e-8, 10, 10);

  private final LongAdder adds = new LongAdder();
  private final LongAdder retries = new LongAdder();
  private final Histogram waits = Histogram.seconds(BUCKETS);
  private final Histogram work = Histogram.seconds(BUCKETS);

  /**
   * The state of a queue at a scrape.
   *
   * @param depth the number of keys that wait for a worker
   * @param unfinishedNanos how long the keys in progress have taken so far, in total
   * @param longestNanos the longest of those times
   */
  public record State(int depth, long unfinishedNanos, long longestNanos) {}

  /** Counts a key that was not queued yet. */
  public void recordAdd() {
    adds.increment();
  }

  public void recordRetry() {
    retries.increment();
  }

  public void recordWait(long nanos) {
    waits.record(nanos);
  }

  public void recordWork(long nanos) {
    work.record(nanos);
  }

  public void write(MetricsWriter out, String name, State state) {
    String[] labels = {"name", name};
    out.gauge("workqueue_depth", "Keys that wait for a worker.", state.depth(), labels);
    out.counter("workqueue_adds_total", "Keys added to the queue.", adds.sum(), labels);
    out.counter("workqueue_retries_total", "Keys requeued after a failure.", retries.sum(), labels);
    out.histogram(
        "workqueue_queue_duration_seconds", "How long a key waits for a worker.", waits, labels);
    out.histogram("workqueue_work_duration_seconds", "How long a key is processed.", work, labels);
    out.gauge(
        "workqueue_unfinished_work_seconds",
        "Total time spent so far on the keys in progress.",
        state.unfinishedNanos() / NANOS_PER_SECOND,
        labels);
    out.gauge(
        "workqueue_longest_running_processor_seconds",
        "Time spent so far on the oldest key in progress.",
        state.longestNanos() / NANOS_PER_SECOND,
        labels);
  }
}
