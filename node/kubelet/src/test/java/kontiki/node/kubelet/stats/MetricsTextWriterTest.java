package kontiki.node.kubelet.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsTextWriterTest {
  @Test
  void writesHistogramInPrometheusFormat() {
    MetricsTextWriter text =
        new MetricsTextWriter()
            .family("took_seconds", "histogram", "Time")
            .histogram(List.of(0.5, 1.0), List.of(2L, 3L), 4, 6.5, "pod", "a");
    assertThat(text.bytes())
        .asString()
        .isEqualTo(
            """
            # HELP took_seconds Time
            # TYPE took_seconds histogram
            took_seconds_bucket{pod="a",le="0.5"} 2.0
            took_seconds_bucket{pod="a",le="1"} 3.0
            took_seconds_bucket{pod="a",le="+Inf"} 4.0
            took_seconds_sum{pod="a"} 6.5
            took_seconds_count{pod="a"} 4.0
            """);
  }
}
