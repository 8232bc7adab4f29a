package kontiki.orchestrator.controllers.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.controllers.ControllerApiCallBatch;
import kontiki.orchestrator.controllers.ControllerExpectations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodControlTest {
  private static final Events NO_EVENTS =
      new Events() {
        @Override
        public void normal(HasMetadata about, String reason, String message) {}

        @Override
        public void warning(HasMetadata about, String reason, String message) {}
      };

  private static Pod pod(String name) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("default")
        .endMetadata()
        .build();
  }

  /** After a creation without a response, the controller waits for the pod only if it exists. */
  @ParameterizedTest
  @CsvSource({"LOST_ANSWER, false", "LOST_REQUEST, true", "SERVER_ERROR, true"})
  void checksWhetherUnconfirmedCreationSucceeded(MemoryApi.Fault fault, boolean met) {
    SteppingClock clock = new SteppingClock();
    MemoryApi api = new MemoryApi(clock, new Random(1));
    ControllerExpectations expectations = new ControllerExpectations(clock);
    PodControl control =
        new PodControl(
            new ApiClient(api).resource(Pod.class),
            NO_EVENTS,
            expectations,
            ControllerApiCallBatch.SEQUENTIAL);
    Pod owner = pod("owner");
    expectations.expect("default/owner", 1, List.of());
    api.faults((method, path) -> method.equals("POST") ? fault : MemoryApi.Fault.NONE);
    assertThat(control.create(owner, List.of(pod("made")))).isPresent();
    assertThat(expectations.isSatisfied("default/owner")).isFalse();
    assertThat(control.satisfiesExpectations(owner)).isEqualTo(met);
  }

  /** Each batch takes as long as its slowest pod, not the sum of all. */
  @Test
  void batchesDoubleAndRunInParallel() {
    SteppingClock clock = new SteppingClock();
    List<Integer> batches = new ArrayList<>();
    PodControl control =
        new PodControl(
            new ApiClient(new MemoryApi(clock, new Random(1))).resource(Pod.class),
            NO_EVENTS,
            new ControllerExpectations(clock),
            tasks -> {
              batches.add(tasks.size());
              ControllerApiCallBatch.SEQUENTIAL.run(tasks);
            });
    List<Pod> pods = IntStream.range(0, 9).mapToObj(number -> pod("pod-" + number)).toList();
    assertThat(control.create(pod("owner"), pods)).isEmpty();
    assertThat(control.delete(pod("owner"), pods)).isEmpty();
    assertThat(batches).containsExactly(1, 2, 4, 2, 9);
  }
}
