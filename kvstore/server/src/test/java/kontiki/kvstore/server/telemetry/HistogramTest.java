package kontiki.kvstore.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistogramTest {
  @Test
  void bucketsAreCumulative() {
    Histogram histogram = Histogram.seconds(Histogram.exponentialBuckets(0.001, 3));
    histogram.record(0);
    histogram.record(TimeUnit.MILLISECONDS.toNanos(2));
    histogram.record(TimeUnit.MILLISECONDS.toNanos(2) + 1);
    histogram.record(TimeUnit.SECONDS.toNanos(1));
    PrometheusTextWriter text = new PrometheusTextWriter();
    text.histogram("took_seconds", "Help.", histogram);
    assertThat(text)
        .hasToString(
            """
            # HELP took_seconds Help.
            # TYPE took_seconds histogram
            took_seconds_bucket{le="0.001"} 1
            took_seconds_bucket{le="0.002"} 2
            took_seconds_bucket{le="0.004"} 3
            took_seconds_bucket{le="+Inf"} 4
            took_seconds_sum 1.004000001
            took_seconds_count 4
            """);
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
  void formatsNumbersLikeGo(double number, String text) {
    assertThat(PrometheusTextWriter.formatNumber(number)).isEqualTo(text);
  }
}
