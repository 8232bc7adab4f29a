package kontiki.node.kubelet.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbeDurationHistogramTest {
  private static final ObjectMeta POD =
      new ObjectMetaBuilder().withNamespace("default").withName("a").withUid("u").build();

  @Test
  void recordsDurationOfSuccessfulProbes() {
    ProbeMetrics counts = new ProbeMetrics();
    counts.record(POD, "c", "Liveness", true, Duration.ofMillis(5));
    counts.record(POD, "c", "Liveness", true, Duration.ofMillis(300));
    counts.record(POD, "c", "Liveness", true, Duration.ofSeconds(11));
    counts.record(POD, "c", "Liveness", false, Duration.ofMillis(1));
    assertThat(counts.durations().values())
        .containsExactly(
            new ProbeDurationHistogram(
                List.of(1L, 1L, 1L, 1L, 1L, 1L, 2L, 2L, 2L, 2L, 2L), 3, 11.305));
    counts.removePod(POD);
    assertThat(counts.durations()).isEmpty();
    assertThat(counts.counts()).isEmpty();
  }
}
