package kontiki.orchestrator.controllers.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.controllers.ControllerApiCallBatch;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.controllers.NoOpEvents;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointSliceReconcilerTest {
  @ParameterizedTest
  @ValueSource(strings = {"PUT", "DELETE"})
  void failedWriteLeavesNoDeletionExpected(String failing) {
    SteppingClock clock = new SteppingClock();
    Random random = new Random(1);
    MemoryApi api = new MemoryApi(clock, random);
    ApiClient client = new ApiClient(api);
    ControllerSharedInformers cluster =
        new ControllerSharedInformers(new InformerSet(client, clock, random));
    ControllerContext context =
        new ControllerContext(
            client,
            cluster,
            _ -> new NoOpEvents(),
            clock,
            random,
            ControllerApiCallBatch.SEQUENTIAL);
    EndpointSliceReconciler reconciler =
        new EndpointSliceReconciler(context, EndpointSlicePlan.CONTROLLER, new WorkQueue<>(clock));
    EndpointSlicePlan plan =
        new EndpointSlicePlan(
            List.of(), List.of(create(client, "a")), List.of(create(client, "b")));
    api.faults(
        (method, _) -> method.equals(failing) ? MemoryApi.Fault.FORBIDDEN : MemoryApi.Fault.NONE);

    assertThatThrownBy(() -> reconciler.apply("default/web", plan))
        .isInstanceOf(ApiException.class);

    assertThat(reconciler.isUpToDate("default/web")).isTrue();
  }

  private static EndpointSlice create(ApiClient client, String name) {
    return client
        .resource(EndpointSlice.class)
        .create(
            new EndpointSliceBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .build());
  }
}
