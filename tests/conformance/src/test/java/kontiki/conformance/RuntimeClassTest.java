package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for RuntimeClasses. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class RuntimeClassTest {
  @Test
  @DisplayName("RuntimeClass should schedule a Pod requesting a RuntimeClass without PodOverhead")
  void schedulesPodWithoutOverhead(TestNamespace space) {
    assertThat(overhead(space, "")).isNullOrEmpty();
  }

  @Test
  @DisplayName(
      "RuntimeClass should schedule a Pod requesting a RuntimeClass and initialize its Overhead")
  void initializesPodOverhead(TestNamespace space) {
    assertThat(overhead(space, "overhead: {podFixed: {cpu: 10m, memory: 1Mi}}"))
        .isEqualTo(Map.of("cpu", new Quantity("10m"), "memory", new Quantity("1Mi")));
  }

  /** Returns the overhead of a scheduled pod that uses a new RuntimeClass. */
  private static Map<String, Quantity> overhead(TestNamespace space, String fields) {
    var made =
        space.create(
            RuntimeClass.class,
            "metadata: {name: %s}\nhandler: runc\n%s".formatted(space.name(), fields));
    try {
      space.pod(
          "main",
          "runtimeClassName: %s\ncontainers: [{name: main, image: kontiki/kubia}]"
              .formatted(space.name()));
      return space
          .await(Pod.class, "main", "was scheduled", pod -> !Pods.nodeName(pod).isEmpty())
          .getSpec()
          .getOverhead();
    } finally {
      space.of(RuntimeClass.class).delete(made.getMetadata().getName(), DeleteOptions.DEFAULT);
    }
  }
}
