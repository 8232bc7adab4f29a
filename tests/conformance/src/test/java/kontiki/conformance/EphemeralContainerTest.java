package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.client.PatchType;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for ephemeral containers. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class EphemeralContainerTest {
  @Test
  @DisplayName("Ephemeral Containers will start an ephemeral container in an existing pod")
  void startsEphemeralContainer(TestNamespace space) {
    start(space);
    add(space, "debugger", "echo polo; exec sleep 600");
    assertThat(space.kubectl("exec", "main", "-c", "debugger", "--", "hostname"))
        .isEqualTo("main\n");
    assertThat(space.kubectl("logs", "main", "-c", "debugger")).isEqualTo("polo\n");
  }

  @Test
  @DisplayName("Ephemeral Containers should update the ephemeral containers in an existing pod")
  void addsSecondEphemeralContainer(TestNamespace space) {
    start(space);
    add(space, "first", "exec sleep 600");
    add(space, "second", "exec sleep 600");
    assertThat(space.of(Pod.class).get("main").getSpec().getEphemeralContainers())
        .extracting(one -> one.getName())
        .containsExactly("second", "first");
  }

  private static void start(TestNamespace space) {
    space.pod("main", "containers: [{name: main, image: kontiki/kubia}]");
    space.awaitReady("main");
  }

  private static void add(TestNamespace space, String name, String script) {
    String patch =
        """
        {"spec": {"ephemeralContainers":
          [{"name": "%s", "image": "%s", "command": ["sh", "-c", "%s"]}]}}
        """
            .formatted(name, TestNamespace.IMAGE, script);
    space
        .of(Pod.class)
        .patch(
            "main",
            PatchType.STRATEGIC,
            patch.getBytes(StandardCharsets.UTF_8),
            "ephemeralcontainers");
    space.await(
        Pod.class,
        "main",
        "ran " + name,
        pod ->
            pod.getStatus().getEphemeralContainerStatuses().stream()
                .anyMatch(
                    one -> one.getName().equals(name) && one.getState().getRunning() != null));
  }
}
