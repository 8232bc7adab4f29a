package kontiki.base.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetricsWriterTest {
  private final MetricsWriter out = new MetricsWriter();

  @Test
  void bucketsAreCumulative() {
    Histogram histogram = Histogram.seconds(Histogram.exponentialBuckets(0.001, 3));
    histogram.record(0);
    histogram.record(TimeUnit.MILLISECONDS.toNanos(2));
    histogram.record(TimeUnit.MILLISECONDS.toNanos(2) + 1);
    histogram.record(TimeUnit.SECONDS.toNanos(1));
    out.histogram("took_seconds", "Help.", histogram);
    assertThat(out.text())
        .isEqualTo(
            """
            # HELP took_seconds Help.
            # TYPE took_seconds histogram
            took_seconds_bucket{le="0.001"} 1
            took_seconds_bucket{le="0.002"} 2
            took_seconds_bucket{le="0.004"} 3
            took_seconds_bucket{le="+Inf"} 4
            took_seconds_count 4
            took_seconds_sum 1.004000001
            """);
  }

  /** etcd and Kubernetes use suffixes that the client reserves for other types. */
  @Test
  void keepsReservedSuffixes() {
    out.gauge("keys_total", "", 1);
    out.gauge("runtime_info", "", 1);
    out.counter("put_total", "", 2);
    out.histogram("ttl_total", "", Histogram.numbers());
    assertThat(out.text())
        .isEqualTo(
            """
            # TYPE keys_total gauge
            keys_total 1.0
            # TYPE put_total counter
            put_total 2.0
            # TYPE runtime_info gauge
            runtime_info 1.0
            # TYPE ttl_total histogram
            ttl_total_bucket{le="+Inf"} 0
            ttl_total_count 0
            ttl_total_sum 0.0
            """);
  }

  /** The client would fail the whole page for either. */
  @Test
  void toleratesDuplicateSeriesAndNegativeCounter() {
    out.counter("cpu_total", "").sample(Instant.ofEpochMilli(1234), 5, "pod", "a");
    out.counter("cpu_total", "", 6, "pod", "a");
    out.counter("cpu_total", "", -1, "pod", "b");
    assertThat(out.text().lines())
        .containsExactly(
            "# TYPE cpu_total counter",
            "cpu_total{pod=\"a\"} 5.0 1234",
            "cpu_total{pod=\"b\"} 0.0");
  }

  @Test
  void reformatsValuesButNotLabelsOrHelp() {
    out.gauge("a", "Since 1.0", 1_829_451_600, "x", "$1 2.0", "y", ",le=\"1.0\"");
    out.gauge("b", "", -1);
    out.gauge("c", "", 0.00025);
    assertThat(MetricNumbers.withPlainValues(MetricNumbers.withGoBounds(out.text())).lines())
        .contains(
            "# HELP a Since 1.0",
            "a{x=\"$1 2.0\",y=\",le=\\\"1.0\\\"\"} 1829451600",
            "b -1",
            "c 0.00025");
  }

  @Test
  void labelValuesAndSpecialNumbersAreUnchanged() {
    out.gauge("a", "", Double.NaN, "role", "1.0", "x", "1.50\r2.0 ,le=");
    out.gauge("b", "", Double.POSITIVE_INFINITY);
    String page = out.text();
    assertThat(MetricNumbers.withPlainValues(MetricNumbers.withGoBounds(page))).isEqualTo(page);
  }

  @Test
  void labelSetsBeyondTheLimitShareOneSeries() {
    var counter = LabeledMetric.counter("calls_total", "", "name");
    for (int i = 0; i < LabeledMetric.MAX_SERIES + 5; i++) {
      counter.labels("n" + i).increment();
    }
    counter.labels("n0").increment();
    assertThat(
            new MetricsRegistry()
                .add(counter::write)
                .text()
                .lines()
                .filter(line -> !line.startsWith("#")))
        .hasSize(LabeledMetric.MAX_SERIES + 1)
        .contains("calls_total{name=\"other\"} 5", "calls_total{name=\"n0\"} 2");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "0.0001, 0.0001",
    "0.00001, 1e-05",
    "1.024, 1.024",
    "524288, 524288",
    "1048576, 1.048576e+06",
    "2147483648, 2.147483648e+09",
    "1e100, 1e+100",
  })
  void formatsBoundsLikeGo(double number, String text) {
    out.histogram("size", "", Histogram.numbers(number));
    assertThat(MetricNumbers.withGoBounds(out.text())).contains("{le=\"" + text + "\"}");
  }
}
