package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests image volumes with a container runtime that supports only the CRI calls. */
class ImageVolumesTest {
  private static final String UNSUPPORTED_MESSAGE =
      "MountVolume.SetUp failed for volume \"files\" : this node cannot mount images as volumes:"
          + " its container runtime fake does not support image mounts";

  @TempDir private Path directory;

  private static Optional<ContainerStateWaiting> waiting(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .map(status -> status.getState().getWaiting())
        .filter(state -> state != null && state.getMessage() != null)
        .findFirst();
  }

  private static PodSpecBuilder mounting(String image, String policy) {
    return new PodSpecBuilder()
        .addToContainers(
            FakeNode.container()
                .addNewVolumeMount()
                .withName("files")
                .withMountPath("/image")
                .endVolumeMount()
                .build())
        .addNewVolume()
        .withName("files")
        .withNewImage(policy, image)
        .endVolume();
  }

  @Test
  void reportsThatNodeCannotMountImages() throws IOException {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      kubelet.create("reader", mounting(FakeNode.IMAGE, "IfNotPresent").build());
      Pod pod = kubelet.await("reader", "waiting", one -> waiting(one).isPresent());
      assertThat(waiting(pod).orElseThrow().getReason()).isEqualTo("CreateContainerError");
      assertThat(waiting(pod).orElseThrow().getMessage()).isEqualTo(UNSUPPORTED_MESSAGE);
      KubeletUnderTest.await(
          () -> "no event",
          () ->
              kubelet
                  .client()
                  .resource(Event.class)
                  .inNamespace("default")
                  .list(ListOptions.ALL)
                  .items()
                  .stream()
                  .anyMatch(event -> ("Error: " + UNSUPPORTED_MESSAGE).equals(event.getMessage())));
      kubelet.delete("reader");
      kubelet.awaitGone("reader");
    }
  }

  @Test
  void containerWaitsForMissingVolumeImage() throws IOException {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      kubelet.create("reader", mounting("docker.io/kontiki/none:1", "Never").build());
      Pod pod = kubelet.await("reader", "waiting", one -> waiting(one).isPresent());
      assertThat(waiting(pod).orElseThrow().getReason()).isEqualTo("ErrImageNeverPull");
      assertThat(waiting(pod).orElseThrow().getMessage())
          .isEqualTo(
              "Container image \"docker.io/kontiki/none:1\" is not present with pull policy of"
                  + " Never");
    }
  }
}
