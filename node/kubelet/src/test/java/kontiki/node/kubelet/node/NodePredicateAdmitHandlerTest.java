package kontiki.node.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodePredicateAdmitHandlerTest {
  @Test
  void reportsReadyAgainAfterBeingMarkedUnknown(@TempDir Path directory) throws IOException {
    try (FakeNode node = FakeNode.start(directory)) {
      Resource<Node> nodes = node.kubelet().client().resource(Node.class);
      KubeletUnderTest.await(() -> "no node", () -> nodes.find(KubeletUnderTest.NODE).isPresent());

      Map<String, String> lost = Map.of("type", "Ready", "status", "Unknown");
      nodes.mergePatchStatus(
          KubeletUnderTest.NODE, Map.of("status", Map.of("conditions", List.of(lost))));

      KubeletUnderTest.await(
          () -> "still lost",
          () ->
              nodes.get(KubeletUnderTest.NODE).getStatus().getConditions().stream()
                  .anyMatch(
                      one -> one.getType().equals("Ready") && one.getStatus().equals("True")));
    }
  }

  @Test
  void extendedResourceIsAllocatableUntilRemoved(@TempDir Path directory) throws IOException {
    String dongle = "example.com/dongle";
    try (FakeNode node = FakeNode.start(directory)) {
      Resource<Node> nodes = node.kubelet().client().resource(Node.class);
      KubeletUnderTest.await(() -> "no node", () -> nodes.find(KubeletUnderTest.NODE).isPresent());
      for (Quantity amount : Arrays.asList(new Quantity("4"), null)) {
        nodes.mergePatchStatus(
            KubeletUnderTest.NODE,
            Map.of("status", Map.of("capacity", Collections.singletonMap(dongle, amount))));
        KubeletUnderTest.await(
            () -> "not allocatable: " + amount,
            () ->
                Objects.equals(
                    amount,
                    nodes.get(KubeletUnderTest.NODE).getStatus().getAllocatable().get(dongle)));
      }
    }
  }

  @Test
  void admitsPodsWhileApiServerIsUnreachable() {
    MemoryApi api = new MemoryApi(InstantSource.system(), new Random(1));
    ApiClient client = new ApiClient(api);
    client
        .resource(Node.class)
        .create(new NodeBuilder().withNewMetadata().withName("n").endMetadata().build());
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName("a")
            .endMetadata()
            .withNewSpec()
            .addToNodeSelector("disk", "ssd")
            .endSpec()
            .build();
    try (NodePredicateAdmitHandler own =
        new NodePredicateAdmitHandler("n", client, any -> Optional.empty())) {
      assertThat(own.admissionFailure(pod)).isPresent();
      api.faults((method, path) -> MemoryApi.Fault.LOST_REQUEST);
      assertThat(own.admissionFailure(pod)).isEmpty();
    }
  }
}
