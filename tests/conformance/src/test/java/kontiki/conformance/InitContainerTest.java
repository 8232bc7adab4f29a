package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for init containers. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class InitContainerTest {
  @Test
  @DisplayName("InitContainer should invoke init containers on a RestartAlways pod")
  void runFirstWithRestartAlways(TestNamespace space) {
    space.pod("main", containers("Always", "true", "exec sleep 600"));
    Pod pod = space.awaitReady("main");
    assertThat(inits(pod)).allMatch(one -> one.getState().getTerminated().getExitCode() == 0);
    assertThat(Pods.condition(pod, "Initialized").orElseThrow().getStatus()).isEqualTo("True");
  }

  @Test
  @DisplayName("InitContainer should invoke init containers on a RestartNever pod")
  void runFirstWithRestartNever(TestNamespace space) {
    space.oneShotPod("main", containers("", "true", "echo main"));
    Pod pod = space.await(Pod.class, "main", "ended", Pods::isFinished);
    assertThat(Pods.phase(pod)).isEqualTo("Succeeded");
    assertThat(inits(pod))
        .hasSize(2)
        .allMatch(one -> one.getReady() && one.getState().getTerminated().getExitCode() == 0);
  }

  @Test
  @DisplayName(
      "InitContainer should not start app containers and fail the pod if init containers fail on a"
          + " RestartNever pod")
  void failureFailsPodWithRestartNever(TestNamespace space) {
    space.oneShotPod("main", containers("", "false", "echo main"));
    Pod pod = space.await(Pod.class, "main", "ended", Pods::isFinished);
    assertThat(Pods.phase(pod)).isEqualTo("Failed");
    assertThat(inits(pod).getLast().getState().getTerminated().getExitCode()).isEqualTo(1);
    assertThatMainWaits(pod);
  }

  @Test
  @DisplayName(
      "InitContainer should not start app containers if init containers fail on a RestartAlways"
          + " pod")
  void areRestartedUntilTheySucceed(TestNamespace space) {
    space.pod("main", containers("Always", "false", "exec sleep 600"));
    Pod pod =
        space.await(
            Pod.class,
            "main",
            "restarted its second container",
            one ->
                one.getStatus().getInitContainerStatuses().size() == 2
                    && inits(one).getLast().getRestartCount() >= 2);
    assertThat(Pods.phase(pod)).isEqualTo("Pending");
    assertThat(inits(pod).getFirst().getRestartCount()).isZero();
    assertThat(Pods.condition(pod, "Initialized").orElseThrow().getReason())
        .isEqualTo("ContainersNotInitialized");
    assertThatMainWaits(pod);
  }

  private static List<ContainerStatus> inits(Pod pod) {
    return pod.getStatus().getInitContainerStatuses();
  }

  private static void assertThatMainWaits(Pod pod) {
    ContainerStatus main = pod.getStatus().getContainerStatuses().getFirst();
    assertThat(main.getState().getWaiting().getReason()).isEqualTo("PodInitializing");
    assertThat(main.getRestartCount()).isZero();
  }

  private static String containers(String policy, String second, String main) {
    return """
    %s
    initContainers:
    - {name: first, image: kontiki/kubia, command: ['true']}
    - {name: second, image: kontiki/kubia, command: ['%s']}
    containers:
    - {name: main, image: kontiki/kubia, command: [sh, -c, '%s']}
    """
        .formatted(policy.isEmpty() ? "" : "restartPolicy: " + policy, second, main);
  }
}
