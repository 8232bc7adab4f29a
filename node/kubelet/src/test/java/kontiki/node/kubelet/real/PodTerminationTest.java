package kontiki.node.kubelet.real;

import static kontiki.node.kubelet.KubeletUnderTest.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests terminating pods on a real containerd. */
class PodTerminationTest {
  /** A unique argument that identifies the hook's process. */
  private static final List<String> HOOK = List.of("299.5");

  private static SinglePodNodeFixture fixture;
  private static KubeletUnderTest kubelet;

  @BeforeAll
  static void startPod() throws Exception {
    fixture = SinglePodNodeFixture.start("stubborn", ignoringSigterm());
    kubelet = fixture.kubelet();
  }

  @AfterAll
  static void stopNode() throws Exception {
    if (fixture != null) {
      fixture.close();
    }
  }

  /** Returns a container that becomes unready on the stop signal but keeps running. */
  private static PodSpec ignoringSigterm() {
    return new PodSpecBuilder()
        .addToContainers(
            new ContainerBuilder(
                    shell("c", "touch /ok; trap 'rm /ok' TERM; while :; do sleep 0.2; done"))
                .withNewReadinessProbe()
                .withPeriodSeconds(1)
                .withFailureThreshold(1)
                .withNewExec()
                .withCommand("test", "-f", "/ok")
                .endExec()
                .endReadinessProbe()
                .build())
        .build();
  }

  @Test
  void terminatingPodReportsReadinessAndUsesShortestGracePeriod() {
    // Keeps the object in the API server, so that it can be deleted twice.
    kubelet.pods().mergePatch("stubborn", finalizers(List.of("kontiki.test/kept")));
    kubelet.delete("stubborn");
    kubelet.await(
        "stubborn",
        "running and not ready",
        pod -> status(pod).getState().getRunning() != null && !KubeletUnderTest.ready(pod));
    Instant hurried = Instant.now();
    kubelet.pods().delete("stubborn", DeleteOptions.force(null));
    Pod ended =
        kubelet.await(
            "stubborn", "terminated", pod -> status(pod).getState().getTerminated() != null);
    Instant finished = Instant.parse(status(ended).getState().getTerminated().getFinishedAt());
    assertThat(Duration.between(hurried, finished)).isLessThan(Duration.ofSeconds(10));
    kubelet.pods().mergePatch("stubborn", finalizers(List.of()));
    kubelet.awaitGone("stubborn");
  }

  @Test
  void deletionInterruptsPendingOperation() {
    kubelet.create(
        "slow",
        new PodSpecBuilder()
            .addToContainers(
                new ContainerBuilder(
                        shell("c", "trap 'exit 0' TERM; touch /ok; while :; do sleep 0.2; done"))
                    .withNewLifecycle()
                    .withNewPostStart()
                    .withNewExec()
                    .withCommand("sleep", HOOK.getFirst())
                    .endExec()
                    .endPostStart()
                    .endLifecycle()
                    .build())
            .build());
    KubeletUnderTest.await(
        () -> "the hook did not run",
        () -> ProcessHandle.allProcesses().anyMatch(PodTerminationTest::isHook));
    kubelet.delete("slow");
    kubelet.awaitGone("slow");
    assertThat(ProcessHandle.allProcesses().filter(PodTerminationTest::isHook)).isEmpty();
  }

  private static boolean isHook(ProcessHandle process) {
    return process.info().arguments().map(List::of).filter(HOOK::equals).isPresent();
  }

  private static ContainerStatus status(Pod pod) {
    return pod.getStatus().getContainerStatuses().getFirst();
  }

  private static Map<String, Object> finalizers(List<String> names) {
    return Map.of("metadata", Map.of("finalizers", names));
  }
}
