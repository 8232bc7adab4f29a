package kontiki.orchestrator.controllers.nodelifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests time-limited tolerations of taints without {@code timeAdded}. */
class TaintTimeTrackerTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private static final Pod TOLERANT =
      new PodBuilder()
          .withNewSpec()
          .addNewToleration("NoExecute", "test", "Exists", 10L, null)
          .endSpec()
          .build();

  private final TaintTimeTracker times = new TaintTimeTracker();

  @Test
  void tolerationStartsAtFirstObservationAndResetsWhenTaintReturns() {
    Node tainted =
        new NodeBuilder()
            .withNewMetadata()
            .withName("n1")
            .endMetadata()
            .withNewSpec()
            .addNewTaint("NoExecute", "test", null, null)
            .endSpec()
            .build();
    Node free = new NodeBuilder(tainted).editSpec().withTaints().endSpec().build();

    assertThat(deadline(tainted, 0)).isEqualTo(START.plusSeconds(10));
    assertThat(deadline(tainted, 7)).isEqualTo(START.plusSeconds(10));
    assertThat(times.observe(free, START.plusSeconds(8))).isEmpty();
    assertThat(deadline(tainted, 9)).isEqualTo(START.plusSeconds(19));
  }

  private Instant deadline(Node node, int seconds) {
    Instant now = START.plusSeconds(seconds);
    return TaintEvictionDeadline.compute(TOLERANT, times.observe(node, now), now).orElseThrow();
  }
}
