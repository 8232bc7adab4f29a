package kontiki.conformance;

import io.fabric8.kubernetes.api.model.Pod;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for postStart and preStop hooks, observed from another pod. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class LifecycleHookTest {
  private static final String LISTENER =
      """
      containers:
      - name: main
        image: kontiki/kubia
        command: [sh, -c, 'touch /tmp/told /tmp/again; exec httpd -f -vv -p 8080 -h /tmp']
        readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
      """;

  @Test
  @DisplayName(
      "Container Lifecycle Hook when create a pod with lifecycle hook should execute poststart exec"
          + " hook properly")
  void runsPostStartExecHook(TestNamespace space) {
    start(space, "postStart: {exec: {command: [wget, -qO, /dev/null, 'http://%s:8080/told']}}");
    space.awaitLines("listener", "/told", 1);
  }

  @Test
  @DisplayName(
      "Container Lifecycle Hook when create a pod with lifecycle hook should execute poststart http"
          + " hook properly")
  void runsPostStartHttpHook(TestNamespace space) {
    start(space, "postStart: {httpGet: {host: %s, port: 8080, path: '/told'}}");
    space.awaitLines("listener", "/told", 1);
  }

  @Test
  @DisplayName(
      "Container Lifecycle Hook when create a pod with lifecycle hook should execute prestop exec"
          + " hook properly")
  void runsPreStopExecHook(TestNamespace space) {
    assertPreStopNotifies(
        space, "preStop: {exec: {command: [wget, -qO, /dev/null, 'http://%s:8080/told']}}");
  }

  @Test
  @DisplayName(
      "Container Lifecycle Hook when create a pod with lifecycle hook should execute prestop http"
          + " hook properly")
  void runsPreStopHttpHook(TestNamespace space) {
    assertPreStopNotifies(space, "preStop: {httpGet: {host: %s, port: 8080, path: '/told'}}");
  }

  @Test
  @DisplayName("PreStop should call prestop when killing a pod")
  void callsPreStopWhenKillingPod(TestNamespace space) {
    start(
        space,
        "preStop: {exec: {command: [sh, -c, 'wget -qO- \"http://%1$s:8080/told\"; sleep 1; wget"
            + " -qO- \"http://%1$s:8080/again\"']}}");
    space.of(Pod.class).delete("main", DeleteOptions.DEFAULT);
    space.awaitLines("listener", "/again", 1);
    space.awaitDeleted(Pod.class, "main");
  }

  private static void assertPreStopNotifies(TestNamespace space, String hook) {
    start(space, hook);
    space.delete(Pod.class, "main");
    space.awaitLines("listener", "/told", 1);
  }

  /** Starts a pod with a hook that calls a listener. */
  private static void start(TestNamespace space, String hook) {
    space.oneShotPod("listener", LISTENER);
    String address = space.awaitReady("listener").getStatus().getPodIP();
    space.create(
        Pod.class,
        """
        metadata: {name: main}
        spec:
          terminationGracePeriodSeconds: 20
          containers:
          - name: main
            image: kontiki/kubia
            lifecycle: {%s}
        """
            .formatted(hook.formatted(address)));
    space.awaitReady("main");
  }
}
