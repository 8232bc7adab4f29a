package kontiki.base.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot.UnknownDataPointSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Collects the samples of one scrape and renders them with the Prometheus client. Not thread-safe.
 *
 * <p>Labels are alternating names and values. If a series is added twice, the first sample is kept.
 * Names are exported unchanged, except that a counter's name always ends in {@code _total}. The
 * client's registry is not used because it strips suffixes that etcd's gauges and histograms have.
 */
public final class MetricsWriter {
  private record Series(String name, Labels labels) {}

  private final Map<Series, MetricSnapshot> samples = new LinkedHashMap<>();

  /** A counter or gauge to which samples can be added. */
  @FunctionalInterface
  public interface Family {
    /** Adds a sample that was measured at the given time. The epoch means no timestamp. */
    void sample(Instant timestamp, double value, String... labels);

    default void sample(double value, String... labels) {
      sample(Instant.EPOCH, value, labels);
    }
  }

  /** Returns a counter. It exports a negative value, which the JVM uses for "unknown", as 0. */
  public Family counter(String name, String help) {
    MetricMetadata metadata = new MetricMetadata(name, help);
    return (timestamp, value, labels) -> {
      var point =
          new CounterDataPointSnapshot(
              Math.max(0, value), Labels.of(labels), null, 0, timestamp.toEpochMilli());
      add(new CounterSnapshot(metadata, List.of(point)));
    };
  }

  public void counter(String name, String help, double value, String... labels) {
    counter(name, help).sample(value, labels);
  }

  public Family gauge(String name, String help) {
    MetricMetadata metadata = new MetricMetadata(name, help);
    return (timestamp, value, labels) -> {
      var point =
          new GaugeDataPointSnapshot(value, Labels.of(labels), null, timestamp.toEpochMilli());
      add(new GaugeSnapshot(metadata, List.of(point)));
    };
  }

  public void gauge(String name, String help, double value, String... labels) {
    gauge(name, help).sample(value, labels);
  }

  /** Adds an untyped sample, for a counter whose established name does not end in _total. */
  public void untyped(String name, String help, double value, String... labels) {
    var point = new UnknownDataPointSnapshot(value, Labels.of(labels), null);
    add(new UnknownSnapshot(new MetricMetadata(name, help), List.of(point)));
  }

  public void histogram(String name, String help, Histogram histogram, String... labels) {
    var buckets = ClassicHistogramBuckets.of(histogram.bounds(), histogram.counts());
    var point =
        new HistogramDataPointSnapshot(
            buckets, histogram.sum(), Labels.of(labels), Exemplars.EMPTY, 0);
    add(new HistogramSnapshot(new MetricMetadata(name, help), List.of(point)));
  }

  /** Adds a summary without quantiles. */
  public void summary(String name, String help, long count, double sum, String... labels) {
    var point =
        new SummaryDataPointSnapshot(
            count, sum, Quantiles.EMPTY, Labels.of(labels), Exemplars.EMPTY, 0);
    add(new SummarySnapshot(new MetricMetadata(name, help), List.of(point)));
  }

  /** Returns both lists of labels as one. */
  public static String[] concat(String[] labels, String... more) {
    return Stream.concat(Stream.of(labels), Stream.of(more)).toArray(String[]::new);
  }

  private void add(MetricSnapshot sample) {
    Labels labels = sample.getDataPoints().getFirst().getLabels();
    samples.putIfAbsent(new Series(sample.getMetadata().getName(), labels), sample);
  }

  /** Returns the page in the Prometheus text format 0.0.4. */
  public String text() {
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(page, new MetricSnapshots(samples.values()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return page.toString(StandardCharsets.UTF_8);
  }
}
