package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.RuntimeCallRecorder;
import kontiki.node.kubelet.runtime.PodPaths;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests containers and sandboxes that are replaced, and the logs of their runs. */
class ContainerRestartTest {
  @TempDir private Path directory;
  private FakeNode node;

  @BeforeEach
  void start() throws IOException {
    node = FakeNode.start(directory);
  }

  @AfterEach
  void stop() throws IOException {
    if (node != null) {
      node.close();
    }
  }

  private Pod ready(String policy, ContainerBuilder container) {
    node.kubelet()
        .create(
            "a",
            new PodSpecBuilder()
                .withRestartPolicy(policy)
                .addToContainers(container.build())
                .build());
    return node.kubelet().await("a", "ready", KubeletUnderTest::ready);
  }

  private static ContainerStatus status(Pod pod) {
    return pod.getStatus().getContainerStatuses().getFirst();
  }

  private static String id(Pod pod) {
    return status(pod).getContainerID().replaceFirst("^.*://", "");
  }

  private Pod awaitRestart() {
    Pod pod =
        node.kubelet()
            .await(
                "a",
                "restarted or finished",
                now ->
                    (status(now).getRestartCount() == 1 && KubeletUnderTest.ready(now))
                        || !now.getStatus().getPhase().equals("Running"));
    assertThat(pod.getStatus().getPhase()).isEqualTo("Running");
    return pod;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void containerThatExitsCleanlyAfterAFailedProbeIsRestarted(boolean kubeletRestarts)
      throws IOException {
    var probed =
        FakeNode.container()
            .withNewLivenessProbe()
            .withNewExec()
            .withCommand("check")
            .endExec()
            .withPeriodSeconds(1)
            .withFailureThreshold(1)
            .endLivenessProbe();
    String first = id(ready("OnFailure", probed));
    RuntimeCallRecorder.Hold stop = node.calls().hold("stopContainer", first);
    node.runtime().exitCodeOfCommands(1);
    var _ = node.calls().await("stopContainer", first);
    node.runtime().exitCodeOfCommands(0);

    if (kubeletRestarts) {
      node.kubelet().stop();
    }
    node.runtime().exit(first, 0);
    stop.release();
    if (kubeletRestarts) {
      node.kubelet().startAgain();
    }

    assertThat(status(awaitRestart()).getLastState().getTerminated().getExitCode()).isZero();
  }

  @Test
  void containerThatExitsCleanlyForANewSandboxIsRestarted() {
    String first = id(ready("OnFailure", FakeNode.container()));
    RuntimeCallRecorder.Hold stop = node.calls().hold("stopContainer", first);

    node.runtime().killPauseProcess(sandbox());
    var _ = node.calls().await("stopContainer", first);
    node.runtime().exit(first, 0);
    stop.release();

    assertThat(status(awaitRestart()).getLastState().getTerminated().getExitCode()).isZero();
  }

  @Test
  void podIsReportedBeforeItsSandboxIsCreated() {
    RuntimeCallRecorder.Hold creation = node.calls().hold("runPodSandbox", "");

    node.kubelet()
        .create("a", new PodSpecBuilder().addToContainers(FakeNode.container().build()).build());

    Pod pod = node.kubelet().await("a", "reported", now -> now.getStatus().getStartTime() != null);
    assertThat(status(pod).getState().getWaiting().getReason()).isEqualTo("ContainerCreating");
    creation.release();
  }

  private String sandbox() {
    return node.runtime()
        .listPodSandboxes(PodSandboxFilter.getDefaultInstance())
        .getFirst()
        .getId();
  }

  @Test
  void newImageRestartsAContainerWhateverThePolicy() {
    ready("Never", FakeNode.container());

    node.runtime().addImage("other:1");
    var changed = FakeNode.container().withImage("other:1").build();
    node.kubelet().pods().mergePatch("a", Map.of("spec", Map.of("containers", List.of(changed))));

    assertThat(status(awaitRestart()).getLastState().getTerminated().getExitCode()).isEqualTo(137);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Always", "Never"})
  void deadSandboxReleasesItsNetwork(String policy) {
    ready(policy, FakeNode.container());
    String sandbox = sandbox();
    RuntimeCallRecorder.Hold stop = node.calls().hold("stopPodSandbox", sandbox);

    node.runtime().killSandbox(sandbox);

    var _ = node.calls().await("stopPodSandbox", sandbox);
    assertThat(node.calls().of("runPodSandbox"))
        .as("sandboxes until the old one has stopped")
        .hasSize(1);
    stop.release();
  }

  @Test
  void previousLogIsThatOfTheLastState() throws Exception {
    Pod first = ready("Always", FakeNode.container());
    log(first, "first");
    node.runtime().exit(id(first), 1);
    Pod second = awaitRestart();
    log(second, "second");
    String previous = "/containerLogs/default/a/c?previous=true";
    assertThat(node.kubelet().text(previous)).isEqualTo("first\n");

    node.runtime().exit(id(second), 1);
    node.kubelet().await("a", "backing off", pod -> status(pod).getState().getWaiting() != null);

    assertThat(node.kubelet().text(previous)).isEqualTo("second\n");
  }

  @Test
  void containerThatNeverStartedIsTerminatedOnceItsPodHasFailed() throws Exception {
    var missing = FakeNode.container().withImage("none:1").withImagePullPolicy("Never").build();
    node.kubelet()
        .create(
            "a",
            new PodSpecBuilder().withActiveDeadlineSeconds(1L).addToContainers(missing).build());
    node.kubelet().await("a", "failed", pod -> "Failed".equals(pod.getStatus().getPhase()));

    try (var body = node.kubelet().get("/containerLogs/default/a/c").body()) {
      assertThat(body).asString(StandardCharsets.UTF_8).contains("is terminated");
    }
  }

  @Test
  void logIsFollowedWhileTheRuntimeIsUnavailable() throws Exception {
    Pod pod = ready("Always", FakeNode.container());
    log(pod, "before");
    var body = node.kubelet().get("/containerLogs/default/a/c?follow=true").body();
    try (var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      assertThat(lines.readLine()).isEqualTo("before");

      var _ = node.calls().failAll("containerStatus");
      int calls = node.calls().of("containerStatus").size();
      KubeletUnderTest.await(
          () -> "the runtime is not asked again",
          () -> node.calls().of("containerStatus").size() > calls + 2);
      log(pod, "after");

      assertThat(lines.readLine()).isEqualTo("after");
    }
  }

  @Test
  void volumeThatNoContainerUsesIsNotSetUp() {
    node.kubelet()
        .create(
            "a",
            new PodSpecBuilder()
                .addToContainers(FakeNode.container().build())
                .addNewVolume()
                .withName("tls")
                .withNewSecret()
                .withSecretName("missing")
                .endSecret()
                .endVolume()
                .build());

    Pod pod = node.kubelet().await("a", "ready", KubeletUnderTest::ready);

    assertThat(paths().pod(pod.getMetadata().getUid()).resolve("volumes")).doesNotExist();
  }

  private PodPaths paths() {
    return new PodPaths(node.kubelet().config().rootDir(), node.kubelet().config().logDir());
  }

  private void log(Pod pod, String line) throws IOException {
    Path file =
        paths()
            .logs(pod.getMetadata())
            .resolve(PodPaths.logFile("c", status(pod).getRestartCount()));
    Files.writeString(
        file,
        "2026-01-01T00:00:00Z stdout F " + line + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
