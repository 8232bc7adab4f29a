package kontiki.orchestrator.controllers.nodelifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import java.time.Instant;
import java.util.List;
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

  @Test
  void podThatComesToATaintedNodeHasItsWholeTime() {
    Taint taint = new Taint("NoExecute", "test", START.toString(), null);
    Instant later = START.plusSeconds(100);
    Pod pod =
        new PodBuilder(TOLERANT)
            .editOrNewMetadata()
            .withCreationTimestamp(later.toString())
            .endMetadata()
            .build();

    assertThat(TaintEvictionDeadline.compute(pod, List.of(taint), later))
        .contains(later.plusSeconds(10));
  }

  private Instant deadline(Node node, int seconds) {
    Instant now = START.plusSeconds(seconds);
    return TaintEvictionDeadline.compute(TOLERANT, times.observe(node, now), now).orElseThrow();
  }
}
