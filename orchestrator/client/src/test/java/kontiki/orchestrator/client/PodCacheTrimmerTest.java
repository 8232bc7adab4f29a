package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

class PodCacheTrimmerTest {
  private static final String POD =
      """
      {"kind": "Pod", "apiVersion": "v1",
       "metadata": {"name": "%s", "namespace": "default",
         "managedFields": [{"manager": "m", "fieldsV1": {"f:metadata": {}}}]},
       "spec": {
         "containers": [{"name": "main", "image": "an-image", "args": ["one"],
           "resources": {"requests": {"cpu": "1"}}, "ports": [{"containerPort": 80}]}],
         "volumes": [
           {"name": "v", "emptyDir": {}},
           {"name": "w", "persistentVolumeClaim": {"claimName": "c"}}]}}
      """;

  private final ApiClient client = new ApiClient(new MemoryApi(new SteppingClock(), new Random(1)));
  private final Resource<Pod> pods = client.resource(Pod.class).inNamespace("default");

  private static Container container(Pod pod) {
    return pod.getSpec().getContainers().getFirst();
  }

  @Test
  void keepsPodFieldsThatControllersUse() {
    pods.create(Json.read(POD.formatted("a").getBytes(StandardCharsets.UTF_8), Pod.class));
    pods.create(Json.read(POD.formatted("b").getBytes(StandardCharsets.UTF_8), Pod.class));
    var kept = pods.trimmed().list(ListOptions.ALL).items();
    Pod one = kept.getFirst();
    assertThat(container(one).getArgs()).isEmpty();
    assertThat(container(one).getResources().getRequests()).containsKey("cpu");
    assertThat(container(one).getPorts()).hasSize(1);
    assertThat(one.getMetadata().getManagedFields()).isEmpty();
    assertThat(one.getSpec().getVolumes()).hasSize(2);
    assertThat(one.getSpec().getVolumes().getLast().getPersistentVolumeClaim().getClaimName())
        .isEqualTo("c");
    assertThat(one.getSpec().getVolumes().getFirst().getEmptyDir()).isNull();
    assertThat(container(kept.getLast()).getImage())
        .as("an equal string in another pod is shared")
        .isSameAs(container(one).getImage());
    assertThat(container(kept.getLast()))
        .as("an equal container is shared")
        .isSameAs(container(one));
    assertThat(kept.getLast().getSpec().getVolumes())
        .as("an equal list is shared")
        .isSameAs(one.getSpec().getVolumes());
  }

  @Test
  void doesNotMergeDifferentValues() {
    Pod first = Json.read(POD.formatted("a").getBytes(StandardCharsets.UTF_8), Pod.class);
    Pod second = Json.read(POD.formatted("b").getBytes(StandardCharsets.UTF_8), Pod.class);
    container(second).setImage("another-image");
    second.getMetadata().setLabels(Map.of("app", "b"));
    pods.create(first);
    pods.create(second);
    var kept = pods.trimmed().list(ListOptions.ALL).items();
    assertThat(container(kept.getFirst()).getImage()).isEqualTo("an-image");
    assertThat(container(kept.getLast()).getImage()).isEqualTo("another-image");
    assertThat(container(kept.getLast()).getResources())
        .isSameAs(container(kept.getFirst()).getResources());
    assertThat(kept.getFirst().getMetadata().getLabels()).isEmpty();
    assertThat(kept.getLast().getMetadata().getLabels()).containsExactly(Map.entry("app", "b"));
  }

  @Test
  void trimmedPodEqualsBuiltPod() {
    Toleration built = new TolerationBuilder().withKey("k").withOperator("Exists").build();
    Pod pod = Json.read(POD.formatted("a").getBytes(StandardCharsets.UTF_8), Pod.class);
    pod.getSpec().setTolerations(List.of(built));
    pods.create(pod);
    Pod kept = pods.trimmed().list(ListOptions.ALL).items().getFirst();
    assertThat(kept.getSpec().getTolerations()).containsExactly(built);
    assertThat(new PodBuilder(kept).build()).isEqualTo(kept);
  }

  @Test
  void getReturnsCompletePod() {
    pods.create(Json.read(POD.formatted("a").getBytes(StandardCharsets.UTF_8), Pod.class));
    assertThat(container(pods.get("a")).getArgs()).containsExactly("one");
    assertThat(container(pods.list(ListOptions.ALL).items().getFirst()).getArgs()).hasSize(1);
  }
}
