package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Locale;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for the status and termination messages of containers that have exited. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class TerminationTest {
  private static final String MESSAGES =
      "Container Runtime blackbox test on terminated container should report termination message ";
  private static final String FALLBACK = "terminationMessagePolicy: FallbackToLogsOnError";

  @Test
  @DisplayName(
      MESSAGES
          + "as empty when pod succeeds and TerminationMessagePolicy FallbackToLogsOnError is set")
  void successDoesNotFallBackToLogs(TestNamespace space) {
    assertThat(terminatedState(space, "echo DONE", FALLBACK).getMessage()).isNull();
  }

  @Test
  @DisplayName(
      MESSAGES
          + "from file when pod succeeds and TerminationMessagePolicy FallbackToLogsOnError is set")
  void messageFileTakesPrecedenceOverLogs(TestNamespace space) {
    String script = "printf OK > /dev/termination-log; echo DONE";
    assertThat(terminatedState(space, script, FALLBACK).getMessage()).isEqualTo("OK");
  }

  @Test
  @DisplayName(
      MESSAGES + "from log output if TerminationMessagePolicy FallbackToLogsOnError is set")
  void failureFallsBackToLogs(TestNamespace space) {
    assertThat(terminatedState(space, "printf DONE; exit 1", FALLBACK).getMessage())
        .isEqualTo("DONE");
  }

  @Test
  @DisplayName(
      MESSAGES + "if TerminationMessagePath is set as non-root user and at a non-default path")
  void usesCustomMessagePath(TestNamespace space) {
    String fields =
        "terminationMessagePath: /dev/termination-custom-log\n  securityContext: {runAsUser: 1000}";
    assertThat(
            terminatedState(space, "printf DONE > /dev/termination-custom-log", fields)
                .getMessage())
        .isEqualTo("DONE");
  }

  @Test
  @Tag("long")
  @DisplayName(
      "Container Runtime blackbox test when starting a container that exits should run with the"
          + " expected status")
  void followsRestartPolicy(TestNamespace space) {
    // The container first fails, then succeeds, then keeps running.
    String script =
        "echo >> /runs/count; case $(wc -l < /runs/count) in 1) exit 1 ;; 2) exit 0 ;; esac; exec"
            + " sleep 600";
    for (String policy : new String[] {"Always", "OnFailure", "Never"}) {
      space.pod(
          policy.toLowerCase(Locale.ROOT),
          """
          restartPolicy: %s
          containers:
          - name: main
            image: kontiki/kubia
            command: [sh, -c, '%s']
            volumeMounts: [{name: runs, mountPath: /runs}]
          volumes: [{name: runs, emptyDir: {}}]
          """
              .formatted(policy, script));
    }
    ContainerStatus never = awaitPhase(space, "never", "Failed", 0);
    assertThat(never.getState().getTerminated().getExitCode()).isEqualTo(1);
    ContainerStatus onFailure = awaitPhase(space, "onfailure", "Succeeded", 1);
    assertThat(onFailure.getState().getTerminated().getExitCode()).isZero();
    ContainerStatus always = awaitPhase(space, "always", "Running", 2);
    assertThat(always.getState().getRunning()).isNotNull();
    assertThat(always.getReady()).isTrue();
  }

  @Test
  @DisplayName("Kubelet when scheduling a busybox command in a pod should print the output to logs")
  void logContainsOutput(TestNamespace space) {
    assertThat(space.run(container("echo Hello World", ""))).isEqualTo("Hello World\n");
  }

  @Test
  @DisplayName(
      "Kubelet when scheduling a busybox command that always fails in a pod should be possible to"
          + " delete")
  void deletesAlwaysFailingPod(TestNamespace space) {
    space.pod("main", container("exit 1", ""));
    space.await(
        Pod.class,
        "main",
        "waited",
        pod -> TestNamespace.isWaitingWithReason(pod, "CrashLoopBackOff"));
    space.delete(Pod.class, "main");
  }

  @Test
  @DisplayName(
      "Kubelet when scheduling a busybox command that always fails in a pod should have an"
          + " terminated reason")
  void failedContainerHasReason(TestNamespace space) {
    ContainerStateTerminated end = terminatedState(space, "exit 1", "");
    assertThat(end.getExitCode()).isEqualTo(1);
    assertThat(end.getReason()).isEqualTo("Error");
  }

  @Test
  @DisplayName(
      "Kubelet when scheduling a read only busybox container should not write to root filesystem")
  void readOnlyRootIsNotWritable(TestNamespace space) {
    String script = "echo test > /file; test -e /file || echo none";
    assertThat(space.run(container(script, "securityContext: {readOnlyRootFilesystem: true}")))
        .contains("Read-only file system", "none");
  }

  private static ContainerStatus awaitPhase(
      TestNamespace space, String pod, String phase, int restarts) {
    return space
        .await(
            Pod.class,
            pod,
            "was " + phase + " after restarts: " + restarts,
            one ->
                Pods.phase(one).equals(phase)
                    && one.getStatus().getContainerStatuses().getFirst().getRestartCount()
                        == restarts
                    && one.getStatus().getContainerStatuses().getFirst().getState().getWaiting()
                        == null)
        .getStatus()
        .getContainerStatuses()
        .getFirst();
  }

  private static ContainerStateTerminated terminatedState(
      TestNamespace space, String script, String fields) {
    space.oneShotPod("main", container(script, fields));
    return space
        .await(Pod.class, "main", "ended", Pods::isFinished)
        .getStatus()
        .getContainerStatuses()
        .getFirst()
        .getState()
        .getTerminated();
  }

  private static String container(String script, String fields) {
    return """
    containers:
    - name: main
      image: kontiki/kubia
      command: [sh, -c, '%s']
      %s
    """
        .formatted(script, fields);
  }
}
