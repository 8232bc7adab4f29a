package kontiki.kvstore.server.metrics;

import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricsWriter;

/** The durations of one kind of operation, split by etcd's label {@code success}. Thread-safe. */
record OutcomeHistograms(Histogram succeeded, Histogram failed) {
  static OutcomeHistograms exponential(double firstSeconds, int buckets) {
    double[] bounds = Histogram.exponentialBuckets(firstSeconds, buckets);
    return new OutcomeHistograms(Histogram.seconds(bounds), Histogram.seconds(bounds));
  }

  void record(boolean success, long nanos) {
    (success ? succeeded : failed).record(nanos);
  }

  /** As in etcd, a series appears with its first value. */
  void write(MetricsWriter out, String name, String help, String... labels) {
    if (succeeded.count() > 0) {
      out.histogram(name, help, succeeded, MetricsWriter.concat(labels, "success", "true"));
    }
    if (failed.count() > 0) {
      out.histogram(name, help, failed, MetricsWriter.concat(labels, "success", "false"));
    }
  }
}
