package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for liveness and readiness probes. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ProbeTest {
  private static final int FAILURE_THRESHOLD = 5;

  private static final String WEB =
      "touch /tmp/index.html /tmp/health; exec httpd -f -vv -p 8080 -h /tmp";
  private static final String BECOMES_UNHEALTHY =
      "touch /tmp/index.html /tmp/health; (sleep 4; rm /tmp/health) & exec httpd -f -p 8080 -h"
          + " /tmp";

  /** Responds to grpc.health.v1.Health/Check with SERVING, on one HTTP/2 connection. */
  private static final String GRPC =
      """
      metadata: {name: grpc}
      data:
        serve: |
          frame() { dd bs=1 count=$1 2>/dev/null; }
          frame 24 >/dev/null
          printf '\\0\\0\\0\\4\\0\\0\\0\\0\\0'
          while head=$(frame 9 | od -An -v -tu1) && [ -n "$head" ]; do
            set -- $head
            frame $(($1 * 65536 + $2 * 256 + $3)) >/dev/null
            id="\\0\\0\\0\\\\$(printf %o $9)"
            case $4/$5 in
              4/0) printf '\\0\\0\\0\\4\\1\\0\\0\\0\\0' ;;
              0/1)
                printf "\\0\\0\\24\\1\\4$id\\210\\17\\20\\20application/grpc"
                printf "\\0\\0\\7\\0\\0$id\\0\\0\\0\\0\\2\\10\\1"
                printf "\\0\\0\\17\\1\\5$id\\0\\13grpc-status\\0010"
                echo probed >/proc/1/fd/1 ;;
            esac
          done
      """;

  @Test
  @DisplayName("Probing container should *not* be restarted with a /healthz http liveness probe")
  void notRestartedWhileHttpProbeSucceeds(TestNamespace space) {
    start(space, WEB, "livenessProbe: {httpGet: {path: /health, port: 8080}, ");
    assertNotRestarted(space, "/health");
  }

  @Test
  @DisplayName("Probing container should *not* be restarted with a tcp:8080 liveness probe")
  void notRestartedWhileTcpProbeSucceeds(TestNamespace space) {
    start(
        space,
        "exec nc -ll -p 8080 -e sh -c 'echo probed >/proc/1/fd/1'",
        "livenessProbe: {tcpSocket: {port: 8080}, ");
    assertNotRestarted(space, "probed");
  }

  @Test
  @DisplayName(
      "Probing container should *not* be restarted with a exec \"cat /tmp/health\" liveness probe")
  void notRestartedWhileExecProbeSucceeds(TestNamespace space) {
    start(
        space,
        WEB,
        "livenessProbe: {exec: {command: [sh, -c, 'cat /tmp/health && echo probed >/proc/1/fd/1']},"
            + " ");
    assertNotRestarted(space, "probed");
  }

  @Test
  @DisplayName("Probing container should *not* be restarted with a GRPC liveness probe")
  void notRestartedWhileGrpcProbeSucceeds(TestNamespace space) {
    startGrpc(space, 8080);
    assertNotRestarted(space, "probed");
  }

  @Test
  @DisplayName("Probing container should be restarted with a /healthz http liveness probe")
  void restartsWhenHttpFails(TestNamespace space) {
    start(space, BECOMES_UNHEALTHY, "livenessProbe: {httpGet: {path: /health, port: 8080}, ");
    assertThat(awaitRestart(space, 0)).isPositive();
  }

  @Test
  @DisplayName(
      "Probing container should be restarted with a exec \"cat /tmp/health\" liveness probe")
  void restartsWhenExecFails(TestNamespace space) {
    start(space, BECOMES_UNHEALTHY, "livenessProbe: {exec: {command: [cat, /tmp/health]}, ");
    assertThat(awaitRestart(space, 0)).isPositive();
  }

  @Test
  @DisplayName("Probing container should be restarted with a GRPC liveness probe")
  void restartsWhenGrpcFails(TestNamespace space) {
    startGrpc(space, 8081);
    assertThat(awaitRestart(space, 0)).isPositive();
  }

  @Test
  @Tag("long")
  @DisplayName("Probing container should have monotonically increasing restart count")
  void restartCountIncreasesMonotonically(TestNamespace space) {
    start(space, BECOMES_UNHEALTHY, "livenessProbe: {httpGet: {path: /health, port: 8080}, ");
    for (int count = 0; count < 5; ) {
      count = awaitRestart(space, count);
    }
  }

  @Test
  @DisplayName(
      "Probing container with readiness probe should not be ready before initial delay and never"
          + " restart")
  void isReadyAfterInitialDelay(TestNamespace space) {
    start(
        space,
        WEB,
        "readinessProbe: {initialDelaySeconds: 6, httpGet: {path: /health, port: 8080}, ");
    Pod pod = space.awaitReady("main");
    ContainerStatus status = pod.getStatus().getContainerStatuses().getFirst();
    Instant started = Instant.parse(status.getState().getRunning().getStartedAt());
    assertThat(Duration.between(started, Pods.readySince(pod).orElseThrow()))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(5));
    assertThat(status.getRestartCount()).isZero();
  }

  @Test
  @DisplayName(
      "Probing container with readiness probe that fails should never be ready and never restart")
  void isNotReadyWhileProbeFails(TestNamespace space) {
    start(
        space,
        WEB,
        "readinessProbe: {exec: {command: [sh, -c, 'echo probed >/proc/1/fd/1; false']}, ");
    assertThat(Pods.isReady(assertNotRestarted(space, "probed"))).isFalse();
  }

  /**
   * Starts a container that is probed every second. The probe is given without its closing brace.
   */
  private static void start(TestNamespace space, String script, String probe) {
    space.pod(
        "main",
        """
        containers:
        - name: main
          image: kontiki/kubia
          command:
          - sh
          - -c
          - |
            %s
          %speriodSeconds: 1, failureThreshold: %d, timeoutSeconds: 10}
        """
            .formatted(script, probe, FAILURE_THRESHOLD));
  }

  private static void startGrpc(TestNamespace space, int port) {
    space.create(ConfigMap.class, GRPC);
    space.pod(
        "main",
        """
        containers:
        - name: main
          image: kontiki/kubia
          command: [nc, -ll, -p, '8080', -e, sh, /etc/grpc/serve]
          livenessProbe:
            {initialDelaySeconds: 2, periodSeconds: 1, failureThreshold: 2, timeoutSeconds: 20, grpc: {port: %d}}
          volumeMounts: [{name: grpc, mountPath: /etc/grpc}]
        volumes: [{name: grpc, configMap: {name: grpc}}]
        """
            .formatted(port));
  }

  /**
   * Waits for several times as many probes as a restart takes, asserts that the container was not
   * restarted, and returns the pod.
   */
  private static Pod assertNotRestarted(TestNamespace space, String probed) {
    space.awaitLines("main", probed, 4 * FAILURE_THRESHOLD);
    Pod pod = space.of(Pod.class).get("main");
    ContainerStatus status = pod.getStatus().getContainerStatuses().getFirst();
    assertThat(status.getRestartCount()).isZero();
    assertThat(status.getState().getRunning()).isNotNull();
    return pod;
  }

  /** Waits for another restart and returns the restart count, which must never decrease. */
  private static int awaitRestart(TestNamespace space, int before) {
    Pod pod =
        space.await(
            Pod.class,
            "main",
            "restarted",
            one -> {
              int now = restarts(one);
              assertThat(now).isGreaterThanOrEqualTo(before);
              return now > before;
            });
    return restarts(pod);
  }

  private static int restarts(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .mapToInt(ContainerStatus::getRestartCount)
        .sum();
  }
}
