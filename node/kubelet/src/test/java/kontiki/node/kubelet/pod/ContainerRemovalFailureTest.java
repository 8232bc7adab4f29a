package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests exited containers that the runtime refuses to remove. */
class ContainerRemovalFailureTest {
  @TempDir private Path directory;
  private final BackoffClock clock = new BackoffClock();

  private static String containerId(Pod pod) {
    return pod.getStatus()
        .getContainerStatuses()
        .getFirst()
        .getContainerID()
        .replace("fake://", "");
  }

  private static List<String> containerIds(FakeNode node) {
    return node.runtime().listContainers(ContainerFilter.getDefaultInstance()).stream()
        .map(Container::getId)
        .toList();
  }

  @Test
  void podIsDeletedAndItsContainerIsRemovedLater() throws IOException {
    try (FakeNode node = FakeNode.startWith(clock, directory)) {
      String id = containerId(node.ready("a", FakeNode.container().build()));
      Runnable deleteTask = node.calls().fail("removeContainer", id);

      node.kubelet().delete("a");
      clock.advanceUntil("deleted", () -> node.kubelet().pods().find("a").isEmpty());
      int attempts = node.calls().of("removeContainer", id).size();
      clock.advanceUntil("retried", () -> node.calls().of("removeContainer", id).size() > attempts);
      assertThat(containerIds(node)).containsExactly(id);

      deleteTask.run();
      clock.advanceUntil(
          "removed",
          () -> node.runtime().listPodSandboxes(PodSandboxFilter.getDefaultInstance()).isEmpty());
      assertThat(containerIds(node)).isEmpty();
    }
  }

  /** Makes the pod's container exit, and returns the ID of its replacement. */
  private String restart(FakeNode node, String id) {
    // A container that has run for this long restarts without a back-off.
    clock.advance(Duration.ofMinutes(11));
    node.runtime().exit(id, 1);
    return containerId(
        node.kubelet()
            .await(
                "a",
                "restarted",
                pod -> KubeletUnderTest.ready(pod) && !containerId(pod).equals(id)));
  }

  @Test
  void olderContainersAreStillRemoved() throws IOException {
    try (FakeNode node = FakeNode.startWith(clock, directory)) {
      String first = containerId(node.ready("a", FakeNode.container().build()));
      Runnable deleteFirstTask = node.calls().fail("removeContainer", first);
      String second = restart(node, first);
      var _ = node.calls().fail("removeContainer", second);
      String fourth = restart(node, restart(node, second));

      deleteFirstTask.run();
      String fifth = restart(node, fourth);

      KubeletUnderTest.await(
          () -> "left: " + containerIds(node), () -> containerIds(node).size() == 3);
      assertThat(containerIds(node)).containsExactlyInAnyOrder(second, fourth, fifth);
    }
  }
}
