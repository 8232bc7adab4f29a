package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Conformance tests for taint-based eviction. No other test may have pods on the node meanwhile.
 */
@Isolated
@Tag("long")
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class TaintEvictionTest {
  private static final String TAINT = "test.io/evict=yes:NoExecute";

  @Test
  @DisplayName("NoExecuteTaintManager Multiple Pods evicts pods with minTolerationSeconds")
  void evictsAfterTolerationSeconds(TestNamespace space) {
    String node = start(space, "early", "", 3);
    start(space, "late", node, 15);
    space.kubectl("taint", "node", node, TAINT);
    try {
      space.awaitDeleted(Pod.class, "early");
      assertThat(Pods.isActive(space.of(Pod.class).get("late"))).isTrue();
      space.awaitDeleted(Pod.class, "late");
    } finally {
      space.kubectl("taint", "node", node, TAINT + "-");
    }
  }

  @Test
  @DisplayName("NoExecuteTaintManager Single Pod removing taint cancels eviction")
  void removingTaintCancelsEviction(TestNamespace space) {
    String node = start(space, "main", "", 10);
    space.kubectl("taint", "node", node, TAINT);
    assertThat(space.of(Node.class).get(node).getSpec().getTaints())
        .anyMatch(taint -> taint.getKey().equals("test.io/evict"));
    space.kubectl("taint", "node", node, TAINT + "-");
    space.oneShotPod(
        "clock", "containers: [{name: main, image: kontiki/kubia, command: [sleep, '15']}]");
    assertThat(space.output("clock")).isEmpty();
    assertThat(Pods.isActive(space.of(Pod.class).get("main"))).isTrue();
  }

  /** Starts a pod that tolerates the taint for some seconds, and returns its node. */
  private static String start(TestNamespace space, String name, String node, int seconds) {
    space.pod(
        name,
        """
        %s
        tolerations:
        - {key: test.io/evict, operator: Exists, effect: NoExecute, tolerationSeconds: %d}
        containers: [{name: main, image: kontiki/kubia}]
        """
            .formatted(node.isEmpty() ? "" : "nodeName: " + node, seconds));
    return Pods.nodeName(space.awaitReady(name));
  }
}
