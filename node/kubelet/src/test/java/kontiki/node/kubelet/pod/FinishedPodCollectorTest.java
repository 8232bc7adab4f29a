package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.runtime.CriLabels;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Resource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FinishedPodCollectorTest {
  @TempDir private Path directory;

  private static List<Container> containers(FakeNode node, String namespace) {
    return node.runtime()
        .listContainers(
            ContainerFilter.newBuilder()
                .putLabelSelector(CriLabels.POD_NAMESPACE, namespace)
                .build());
  }

  /** Runs pods with the most metadata that a node accepts, until they have finished. */
  private static void finish(FakeNode node, String namespace, int count) {
    Resource<Pod> pods = node.kubelet().client().resource(Pod.class).inNamespace(namespace);
    for (int i = 0; i < count; i++) {
      pods.create(
          new PodBuilder()
              .withNewMetadata()
              .withName("p" + i)
              .addToAnnotations("io.large", "x".repeat(32_000))
              .endMetadata()
              .withNewSpec()
              .withNodeName(KubeletUnderTest.NODE)
              .withRestartPolicy("Never")
              .addToContainers(FakeNode.container().build())
              .endSpec()
              .build());
    }
    KubeletUnderTest.await(() -> "not running", () -> hasPhase(pods, count, "Running"));
    containers(node, namespace).forEach(one -> node.runtime().exit(one.getId(), 0));
    KubeletUnderTest.await(() -> "not finished", () -> hasPhase(pods, count, "Succeeded"));
  }

  private static boolean hasPhase(Resource<Pod> pods, int count, String phase) {
    return IntStream.range(0, count)
        .mapToObj(i -> pods.get("p" + i).getStatus())
        .allMatch(status -> status != null && phase.equals(status.getPhase()));
  }

  @Test
  void namespaceWithManyFinishedPodsLosesOnlyItsOwnContainers() throws IOException {
    try (FakeNode node = FakeNode.start(directory, "maxPods", 150L)) {
      finish(node, "quiet", 2);
      finish(node, "busy", 125);

      // 116 such pods fit. The count must stay there, and not only pass it on the way down.
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .during(Duration.ofSeconds(2))
          .untilAsserted(() -> assertThat(containers(node, "busy")).hasSizeBetween(112, 115));
      assertThat(containers(node, "quiet")).hasSize(2);
      Resource<Pod> busy = node.kubelet().client().resource(Pod.class).inNamespace("busy");
      assertThat(hasPhase(busy, 125, "Succeeded")).isTrue();
    }
  }

  @Test
  void diskPressureMovesLogsOfFinishedPodsToTheArchive() throws IOException {
    try (FakeNode node = FakeNode.start(directory)) {
      finish(node, "jobs", 1);
      Path logs;
      try (var all = Files.list(node.kubelet().config().logDir())) {
        logs = all.findFirst().orElseThrow();
      }
      Files.writeString(logs.resolve("c/0.log"), "2026-01-01T00:00:00Z stdout F hello\n");

      node.kubelet().restartWith("evictionHard", JsonObject.of("nodefs.available", "1Pi"));

      KubeletUnderTest.await(() -> "the logs are kept", () -> Files.notExists(logs));
      assertThat(containers(node, "jobs")).isEmpty();
    }
  }
}
