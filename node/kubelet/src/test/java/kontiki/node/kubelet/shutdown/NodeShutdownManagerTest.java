package kontiki.node.kubelet.shutdown;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.settings.ShutdownSettings;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeShutdownManagerTest {
  @TempDir private Path directory;

  private static Pod pod(int priority) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(Integer.toString(priority))
        .endMetadata()
        .withNewSpec()
        .withPriority(priority)
        .endSpec()
        .build();
  }

  private static String groups(ShutdownSettings settings, Integer... priorities) {
    return NodeShutdownManager.grouped(
            settings.groups(), Arrays.stream(priorities).map(NodeShutdownManagerTest::pod).toList())
        .entrySet()
        .stream()
        .map(entry ->
            entry.getKey().gracePeriod().toSeconds()
                + "s"
                + entry.getValue().stream().map(one -> one.getMetadata().getName()).toList())
        .collect(Collectors.joining(" "));
  }

  @Test
  void terminatesPodsInPriorityOrder() {
    ShutdownSettings two =
        ShutdownSettings.of(
            JsonObject.of("shutdownGracePeriod", "30s", "shutdownGracePeriodCriticalPods", "10s"));
    assertThat(groups(two, 2_000_000_000, 5, -1)).isEqualTo("20s[5, -1] 10s[2000000000]");
    ShutdownSettings three =
        ShutdownSettings.of(
            JsonObject.of(
                "shutdownGracePeriodByPodPriority",
                JsonArray.of(
                    JsonObject.of("priority", 1000, "shutdownGracePeriodSeconds", 3),
                    JsonObject.of("priority", 0, "shutdownGracePeriodSeconds", 1),
                    JsonObject.of("priority", 100, "shutdownGracePeriodSeconds", 2))));
    assertThat(groups(three, 2000, 999, 100, 99, -7)).isEqualTo("1s[99, -7] 2s[999, 100] 3s[2000]");
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource({
    "10s, 11s, shutdownGracePeriodCriticalPods: must not be longer",
    "soon, 0s, shutdownGracePeriod: \"soon\" is not a valid duration",
  })
  void errorNamesInvalidSetting(String whole, String critical, String message) {
    assertThatThrownBy(() ->
            ShutdownSettings.of(
                JsonObject.of(
                    "shutdownGracePeriod", whole, "shutdownGracePeriodCriticalPods", critical)))
        .hasMessageStartingWith(message);
  }

  private static void create(KubeletUnderTest kubelet, String name, int priority) {
    kubelet.create(
        name,
        new PodSpecBuilder()
            .withPriority(priority)
            .addToContainers(FakeNode.container().build())
            .build());
  }

  /** Returns the finish time in nanoseconds since the epoch. */
  private static long finishedAt(FakeNode node, String name) {
    String id =
        node.kubelet()
            .pods()
            .get(name)
            .getStatus()
            .getContainerStatuses()
            .getFirst()
            .getContainerID();
    return node.runtime().containerStatus(id.replaceFirst("^.*://", "")).getFinishedAt();
  }

  @Test
  void stopOfKubeletWaitsForSandboxCreation() throws Exception {
    try (FakeNode node = FakeNode.start(directory)) {
      var creation = node.calls().hold("runPodSandbox", "");
      create(node.kubelet(), "web", 0);
      var _ = node.calls().await("runPodSandbox", "");
      FutureTask<Integer> sandboxesAtExit =
          new FutureTask<>(() -> {
            node.kubelet().shutDown("running");
            return node.runtime().sandboxConfigs().size();
          });
      Thread stopping = Thread.ofPlatform().start(sandboxesAtExit);
      KubeletUnderTest.await(
          () -> "the stop neither waits nor finishes",
          () -> stopping.getState() == Thread.State.TIMED_WAITING || sandboxesAtExit.isDone());
      creation.release();
      assertThat(sandboxesAtExit.get()).isEqualTo(1);
    }
  }

  @Test
  void terminatesPodsAndReportsShutdown() throws IOException {
    try (FakeNode node =
        FakeNode.start(
            directory, "shutdownGracePeriod", "20s", "shutdownGracePeriodCriticalPods", "10s")) {
      KubeletUnderTest kubelet = node.kubelet();
      create(kubelet, "system", 2_000_001_000);
      create(kubelet, "web", 0);
      for (String name : List.of("system", "web")) {
        kubelet.await(name, "ready", KubeletUnderTest::ready);
      }
      kubelet.shutDown("running");
      assertThat(kubelet.pods().get("web").getStatus().getPhase()).isEqualTo("Running");
      kubelet.restart();
      create(kubelet, "later", 0);
      kubelet.await("later", "ready", KubeletUnderTest::ready);
      kubelet.shutDown("stopping");
      assertThat(finishedAt(node, "web")).isLessThan(finishedAt(node, "system"));
      for (String name : List.of("system", "web")) {
        Pod pod = kubelet.pods().get(name);
        assertThat(pod.getStatus().getPhase()).isEqualTo("Failed");
        assertThat(pod.getStatus().getReason()).isEqualTo("Terminated");
        assertThat(pod.getStatus().getMessage())
            .isEqualTo("Pod was terminated in response to imminent node shutdown.");
      }
      KubeletUnderTest.await(
          () -> "the node does not report pressure",
          () ->
              kubelet
                  .client()
                  .resource(Node.class)
                  .get(KubeletUnderTest.NODE)
                  .getStatus()
                  .getConditions()
                  .stream()
                  .map(NodeCondition::getMessage)
                  .anyMatch("node is shutting down"::equals));
      create(kubelet, "late", 0);
      assertThat(
              kubelet
                  .await("late", "refused", pod -> "Failed".equals(pod.getStatus().getPhase()))
                  .getStatus()
                  .getReason())
          .isEqualTo("NodeShutdown");
    }
  }
}
