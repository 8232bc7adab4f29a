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

class PodSyncBackoffTest {
  private static final PodSpec SPEC = new PodSpec();
  private static final PodActions SANDBOX =
      new PodActions(false, 0, List.of(), List.of(), Map.of(), Map.of(), null);

  private final PodSyncBackoff retries = new PodSyncBackoff();

  @Test
  void sandboxRetriesBackOffDespiteWakeUps() {
    List<Integer> triedMillis = new ArrayList<>();
    for (int millis = 0; millis < 100_000; millis += 50) {
      Instant now = Instant.ofEpochMilli(millis);
      if (!retries.dueActions(SPEC, SANDBOX, now).isEmpty()) {
        triedMillis.add(millis);
        retries.hold(PodSyncBackoff.startsOf(SANDBOX));
        retries.recordFailure(now);
      }
    }
    assertThat(triedMillis)
        .containsExactly(0, 250, 750, 1_750, 3_750, 7_750, 15_750, 31_750, 61_750, 91_750);

    Instant now = Instant.ofEpochSecond(100);
    assertThat(retries.dueActions(SPEC, SANDBOX, now).requeueAt())
        .isEqualTo(Instant.ofEpochMilli(121_750));
    PodSpec corrected = new PodSpecBuilder().addToContainers(FakeNode.container().build()).build();
    assertThat(retries.dueActions(corrected, SANDBOX, now)).isEqualTo(SANDBOX);
  }

  @Test
  void repeatedFailureHasSameMessage() {
    String output =
        "failed to generate container \"%s\" spec: no command specified".formatted("3f".repeat(32));
    assertThat(PodRuntimeManager.withoutId(output))
        .isEqualTo("failed to generate container spec: no command specified");
  }

  @Test
  void retriesWhenClockIsSetBack() {
    Instant failed = Instant.ofEpochSecond(3600);
    assertThat(retries.dueActions(SPEC, SANDBOX, failed)).isEqualTo(SANDBOX);
    retries.hold(PodSyncBackoff.startsOf(SANDBOX));
    retries.recordFailure(failed);
    assertThat(retries.dueActions(SPEC, SANDBOX, Instant.EPOCH)).isEqualTo(SANDBOX);
  }
}
