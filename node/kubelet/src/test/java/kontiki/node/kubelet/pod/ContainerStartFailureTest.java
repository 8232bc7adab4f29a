package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests containers that cannot start. */
class ContainerStartFailureTest {
  @TempDir private Path directory;

  private static Container needingSettings() {
    return FakeNode.container()
        .addNewEnvFrom()
        .withNewConfigMapRef("settings", false)
        .endEnvFrom()
        .build();
  }

  private static ContainerStatus status(Pod pod, String name) {
    return pod.getStatus().getContainerStatuses().stream()
        .filter(one -> one.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static boolean waits(Pod pod, String reason) {
    return pod.getStatus().getContainerStatuses().stream()
        .map(one -> one.getState().getWaiting())
        .anyMatch(waiting -> waiting != null && reason.equals(waiting.getReason()));
  }

  @Test
  void failedStartBacksOffWithoutBlockingOtherContainers() throws IOException {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    try (FakeNode node = FakeNode.startWith(now::get, directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      kubelet.create(
          "a",
          new PodSpecBuilder()
              .addToContainers(needingSettings(), FakeNode.container().withName("other").build())
              .build());
      Pod failed = kubelet.await("a", "failed", pod -> waits(pod, "CreateContainerConfigError"));

      kubelet
          .client()
          .resource(ConfigMap.class)
          .inNamespace("default")
          .create(
              new ConfigMapBuilder().withNewMetadata().withName("settings").endMetadata().build());
      node.runtime().exit(status(failed, "other").getContainerID().replace("fake://", ""), 1);
      kubelet.pods().mergePatch("a", Map.of("metadata", Map.of("labels", Map.of("new", "yes"))));
      Pod woken =
          kubelet.await("a", "restarted", pod -> status(pod, "other").getRestartCount() == 1);
      assertThat(waits(woken, "CreateContainerConfigError")).as("no time has passed").isTrue();

      now.set(now.get().plusSeconds(1));
      kubelet.await("a", "ready", KubeletUnderTest::ready);
    }
  }

  private static void setCondition(KubeletUnderTest kubelet, String type, String status) {
    Map<String, String> condition =
        Map.of("type", type, "status", status, "message", "policies fail");
    kubelet
        .client()
        .resource(Node.class)
        .mergePatchStatus(
            KubeletUnderTest.NODE, Map.of("status", Map.of("conditions", List.of(condition))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"NetworkUnavailable", "NetworkPolicyUnavailable"})
  void createsNoSandboxWhileNetworkIsUnavailable(String type) throws Exception {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      node.ready("before", FakeNode.container().build());
      setCondition(kubelet, type, "True");
      PodSpecBuilder spec = new PodSpecBuilder().addToContainers(FakeNode.container().build());
      kubelet.create("host", new PodSpecBuilder(spec.build()).withHostNetwork(true).build());
      kubelet.await("host", "ready", KubeletUnderTest::ready);
      kubelet.create("own", spec.build());
      KubeletUnderTest.await(
          () -> "no waiting reason was reported",
          () ->
              kubelet.client().resource(Event.class).listAll(ListOptions.ALL).items().stream()
                  .anyMatch(one -> "network is not ready: policies fail".equals(one.getMessage())));
      assertThat(KubeletUnderTest.ready(kubelet.pods().get("own"))).isFalse();
      setCondition(kubelet, type, "False");
      kubelet.await("own", "ready", KubeletUnderTest::ready);
    }
  }

  @Test
  void logRequestExplainsWhyContainerIsWaiting() throws Exception {
    try (FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      kubelet.create("a", new PodSpecBuilder().addToContainers(needingSettings()).build());
      kubelet.create(
          "b",
          new PodSpecBuilder()
              .addToInitContainers(
                  FakeNode.container().withName("first").withImage("absent:9").build())
              .addToContainers(FakeNode.container().build())
              .build());

      awaitResponse(kubelet, "a/c", "is waiting to start: CreateContainerConfigError");
      awaitResponse(kubelet, "b/c", "is waiting to start: PodInitializing");
      awaitResponse(kubelet, "b/first", "is waiting to start: trying and failing to pull image");
    }
  }

  private static void awaitResponse(KubeletUnderTest kubelet, String container, String words) {
    KubeletUnderTest.await(
        () -> container + " never " + words,
        () -> kubelet.text("/containerLogs/default/" + container).contains(words));
  }
}
