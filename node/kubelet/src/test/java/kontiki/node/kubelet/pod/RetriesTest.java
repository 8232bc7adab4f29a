package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.plan.PodActions;
import org.junit.jupiter.api.Test;

class RetriesTest {
  private static final PodSpec SPEC = new PodSpec();
  private static final PodActions SANDBOX =
      new PodActions(false, 0, List.of(), List.of(), Map.of(), Map.of(), null);

  private final Retries retries = new Retries();

  @Test
  void aSandboxIsTriedAfterGrowingPausesHoweverOftenThePodIsWoken() {
    List<Integer> triedMillis = new ArrayList<>();
    for (int millis = 0; millis < 100_000; millis += 50) {
      Instant now = Instant.ofEpochMilli(millis);
      if (!retries.due(SPEC, SANDBOX, now).idle()) {
        triedMillis.add(millis);
        retries.hold(Retries.startsOf(SANDBOX));
        retries.failed(now);
      }
    }
    assertThat(triedMillis)
        .containsExactly(0, 250, 750, 1_750, 3_750, 7_750, 15_750, 31_750, 61_750, 91_750);

    Instant now = Instant.ofEpochSecond(100);
    assertThat(retries.due(SPEC, SANDBOX, now).wakeAt()).isEqualTo(Instant.ofEpochMilli(121_750));
    PodSpec corrected = new PodSpecBuilder().addToContainers(FakeNode.container().build()).build();
    assertThat(retries.due(corrected, SANDBOX, now)).isEqualTo(SANDBOX);
  }

  @Test
  void theSameFailureHasTheSameWords() {
    String said =
        "failed to generate container \"%s\" spec: no command specified".formatted("3f".repeat(32));
    assertThat(PodExecutor.withoutId(said))
        .isEqualTo("failed to generate container spec: no command specified");
  }
}
