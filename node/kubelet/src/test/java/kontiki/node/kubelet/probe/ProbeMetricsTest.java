package kontiki.node.kubelet.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProbeMetricsTest {
  private static final ObjectMeta POD =
      new ObjectMetaBuilder().withNamespace("default").withName("a").withUid("u").build();

  @Test
  void recordsDurationOfSuccessfulProbes() {
    ProbeMetrics counts = new ProbeMetrics();
    counts.record(POD, "c", "Liveness", true, Duration.ofMillis(5));
    counts.record(POD, "c", "Liveness", true, Duration.ofMillis(300));
    counts.record(POD, "c", "Liveness", true, Duration.ofSeconds(11));
    counts.record(POD, "c", "Liveness", false, Duration.ofMillis(1));
    String labels = "{container=\"c\",namespace=\"default\",pod=\"a\",probe_type=\"Liveness\"";
    assertThat(counts.text().lines())
        .contains(
            "prober_probe_duration_seconds_bucket" + labels + ",le=\"0.005\"} 1",
            "prober_probe_duration_seconds_bucket" + labels + ",le=\"0.25\"} 1",
            "prober_probe_duration_seconds_bucket" + labels + ",le=\"0.5\"} 2",
            "prober_probe_duration_seconds_bucket" + labels + ",le=\"10\"} 2",
            "prober_probe_duration_seconds_count" + labels + "} 3",
            "prober_probe_duration_seconds_sum" + labels + "} 11.305");
    counts.removePod(POD);
    assertThat(counts.text()).isEmpty();
  }
}
