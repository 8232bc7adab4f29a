package kontiki.orchestrator.controllers.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EndpointTriggerTimesTest {
  private static final String CREATED = "2026-01-01T00:00:00Z";
  private static final String READY = "2026-01-01T00:05:00Z";
  private static final Service SERVICE =
      new ServiceBuilder()
          .withNewMetadata()
          .withName("web")
          .withUid("web")
          .withNamespace("default")
          .withCreationTimestamp(CREATED)
          .endMetadata()
          .withNewSpec()
          .addToSelector("app", "web")
          .addNewPort()
          .withPort(80)
          .endPort()
          .endSpec()
          .build();

  @Test
  void recordsTheTimeOfTheChangeOnlyIfItIsKnown() {
    Pod first = readyPod(1, "2025-01-01T00:00:00Z");
    EndpointSlice created = plan(List.of(), first).create().getFirst();
    assertThat(created.getMetadata().getAnnotations())
        .containsEntry(EndpointTriggerTimes.ANNOTATION, CREATED);
    assertThat(plan(List.of(created), first).update()).isEmpty();

    EndpointSlice grown = plan(List.of(created), first, readyPod(2, READY)).update().getFirst();
    assertThat(grown.getMetadata().getAnnotations())
        .containsEntry(EndpointTriggerTimes.ANNOTATION, READY);

    EndpointSlice shrunk = plan(List.of(grown), first).update().getFirst();
    assertThat(shrunk.getMetadata().getAnnotations()).isEmpty();
  }

  private static EndpointSlicePlan plan(List<EndpointSlice> existing, Pod... pods) {
    return EndpointTriggerTimes.annotate(
        EndpointSlicePlan.decide(
            SERVICE,
            List.of(pods),
            existing,
            _ -> Optional.empty(),
            () -> ZoneCpuDistribution.of(List.of())),
        SERVICE,
        existing,
        name ->
            Stream.of(pods).filter(pod -> pod.getMetadata().getName().equals(name)).findFirst());
  }

  private static Pod readyPod(int number, String since) {
    return new PodBuilder()
        .withNewMetadata()
        .withName("pod" + number)
        .withUid("uid" + number)
        .addToLabels("app", "web")
        .endMetadata()
        .withNewSpec()
        .endSpec()
        .withNewStatus()
        .withPodIP("10.0.0." + number)
        .addNewCondition()
        .withType("Ready")
        .withStatus("True")
        .withLastTransitionTime(since)
        .endCondition()
        .endStatus()
        .build();
  }
}
