package kontiki.node.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests eviction on a node whose memory threshold exceeds the host's memory. */
class EvictionTest {
  @TempDir private Path directory;

  private static boolean underPressure(Node node) {
    return node.getStatus().getConditions().stream()
        .anyMatch(condition ->
            condition.getType().equals("MemoryPressure") && condition.getStatus().equals("True"));
  }

  private static Pod failed(KubeletUnderTest kubelet, String name, Container container) {
    kubelet.create(
        name,
        new PodSpecBuilder()
            .addToContainers(FakeNode.mounting("scratch", container))
            .addNewVolume()
            .withName("scratch")
            .withNewEmptyDir()
            .endEmptyDir()
            .endVolume()
            .build());
    return kubelet.await(name, "failed", pod -> "Failed".equals(pod.getStatus().getPhase()));
  }

  @Test
  void reportsMemoryPressureAndEvictsPods() throws IOException {
    try (FakeNode node =
        FakeNode.start(
            directory,
            "evictionSoft",
            JsonObject.of("memory.available", "1Pi"),
            "evictionSoftGracePeriod",
            JsonObject.of("memory.available", "1s"))) {
      KubeletUnderTest kubelet = node.kubelet();
      KubeletUnderTest.await(
          () -> "the node does not report pressure",
          () ->
              kubelet.client().resource(Node.class).find(KubeletUnderTest.NODE).stream()
                  .anyMatch(EvictionTest::underPressure));
      Pod refused = failed(kubelet, "careless", FakeNode.container().build());
      assertThat(refused.getStatus().getReason()).isEqualTo("Evicted");
      assertThat(refused.getStatus().getMessage())
          .isEqualTo("Pod was rejected: The node had condition: [MemoryPressure]. ");

      Container careful =
          FakeNode.container()
              .withNewResources()
              .addToRequests("memory", new Quantity("1Mi"))
              .endResources()
              .build();
      Pod evicted = failed(kubelet, "careful", careful);
      assertThat(evicted.getStatus().getReason()).isEqualTo("Evicted");
      assertThat(evicted.getStatus().getMessage())
          .startsWith("The node was low on resource: memory. Threshold quantity: 1Pi, available: ");
      assertThat(
              new PodPaths(directory.resolve("kubelet"), directory)
                  .volume(evicted.getMetadata().getUid(), "kubernetes.io/empty-dir", "scratch"))
          .doesNotExist();
      KubeletUnderTest.await(
          () -> "containers remain",
          () ->
              node.runtime().listContainers(ContainerFilter.getDefaultInstance()).stream()
                  .noneMatch(one -> one.getState() == ContainerState.CONTAINER_RUNNING));
    }
  }

  /** The node is not under pressure; only the pod's own limit applies. */
  @Test
  @Tag("long")
  void evictsPodThatExceedsStorageLimit() throws IOException {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      kubelet.create(
          "talkative",
          new PodSpecBuilder()
              .addToContainers(FakeNode.mounting("scratch", FakeNode.container().build()))
              .addNewVolume()
              .withName("scratch")
              .withNewEmptyDir()
              .withSizeLimit(new Quantity("4Ki"))
              .endEmptyDir()
              .endVolume()
              .build());
      Pod pod = kubelet.await("talkative", "ready", KubeletUnderTest::ready);
      Path scratch =
          new PodPaths(directory.resolve("kubelet"), directory)
              .volume(pod.getMetadata().getUid(), "kubernetes.io/empty-dir", "scratch");
      Files.write(scratch.resolve("words"), new byte[8192]);
      Pod evicted =
          kubelet.await("talkative", "failed", one -> "Failed".equals(one.getStatus().getPhase()));
      assertThat(evicted.getStatus().getReason()).isEqualTo("Evicted");
      assertThat(evicted.getStatus().getMessage())
          .isEqualTo("Usage of EmptyDir volume \"scratch\" exceeds the limit \"4Ki\". ");
      assertThat(evicted.getStatus().getConditions())
          .noneMatch(condition -> condition.getType().equals("DisruptionTarget"));
    }
  }
}
