package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for scheduling predicates. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class SchedulingTest {
  @Test
  @DisplayName("Conformance Tests should have at least two untainted nodes")
  void hasTwoSchedulableNodes(TestNamespace space) {
    List<Node> nodes = space.of(Node.class).list(ListOptions.ALL).items();
    assertThat(nodes)
        .filteredOn(node -> !Boolean.TRUE.equals(node.getSpec().getUnschedulable()))
        .filteredOn(node -> node.getSpec().getTaints().isEmpty())
        .hasSizeGreaterThanOrEqualTo(2);
  }

  @Test
  @DisplayName("SchedulerPredicates validates resource limits of pods that are allowed to run")
  void oversizedPodStaysPending(TestNamespace space) {
    // The shares leave CPU for the tests that run at the same time.
    String node = anyNode(space);
    requestCpu(space, "first", node, 55);
    assertThat(Pods.nodeName(space.awaitReady("first"))).isEqualTo(node);
    requestCpu(space, "second", node, 55);
    Pod pending = awaitUnschedulable(space, "second");
    assertThat(Pods.condition(pending, "PodScheduled").orElseThrow().getMessage())
        .contains("Insufficient cpu");
    requestCpu(space, "third", node, 5);
    assertThat(Pods.nodeName(space.awaitReady("third"))).isEqualTo(node);
    space.delete(Pod.class, "first");
    assertThat(Pods.nodeName(space.awaitReady("second"))).isEqualTo(node);
  }

  @Test
  @DisplayName("SchedulerPredicates validates that NodeSelector is respected if not matching")
  void unmatchedNodeSelectorStaysPending(TestNamespace space) {
    Pod pod = WorkloadFixtures.idlePod(space, "lost", "lost", "nodeSelector: {label: nonempty}");
    awaitUnschedulable(space, WorkloadFixtures.name(pod));
  }

  @Test
  @DisplayName("SchedulerPredicates validates that NodeSelector is respected if matching")
  void respectsNodeSelector(TestNamespace space) {
    String node = anyNode(space);
    String label = "{\"metadata\":{\"labels\":{\"%s\":%s}}}";
    assertThat(
            WorkloadFixtures.patch(
                space, Node.class, node, label.formatted(space.name(), "\"42\"")))
        .isNotNull();
    try {
      Pod pod =
          WorkloadFixtures.idlePod(
              space, "at", "at", "nodeSelector: {%s: '42'}".formatted(space.name()));
      assertThat(Pods.nodeName(space.awaitReady(WorkloadFixtures.name(pod)))).isEqualTo(node);
    } finally {
      assertThat(
              WorkloadFixtures.patch(
                  space, Node.class, node, label.formatted(space.name(), "null")))
          .isNotNull();
    }
  }

  @Test
  @DisplayName(
      "SchedulerPredicates validates that there exists conflict between pods with same hostPort and"
          + " protocol but one using 0.0.0.0 hostIP")
  void wildcardHostPortConflictsWithSpecificIp(TestNamespace space) {
    String node = anyNode(space);
    hostPort(space, "all", node, "0.0.0.0");
    assertThat(Pods.nodeName(space.awaitReady("all"))).isEqualTo(node);
    hostPort(space, "one", node, "127.0.0.1");
    awaitUnschedulable(space, "one");
  }

  /** Creates a pod for a node that requests this share of the node's allocatable CPU. */
  private static void requestCpu(TestNamespace space, String name, String node, int percent) {
    Quantity cpu = space.of(Node.class).get(node).getStatus().getAllocatable().get("cpu");
    long millis = cpu.getNumericalAmount().movePointRight(3).longValue() * percent / 100;
    space.create(
        Pod.class,
        """
        metadata: {name: %s}
        spec: {nodeSelector: {kubernetes.io/hostname: %s}, terminationGracePeriodSeconds: 1,
          containers: [{name: main, image: '%s', resources: {requests: {cpu: %dm}}}]}
        """
            .formatted(name, node, WorkloadFixtures.IDLE, millis));
  }

  private static void hostPort(TestNamespace space, String name, String node, String address) {
    space.create(
        Pod.class,
        """
        metadata: {name: %s}
        spec: {nodeSelector: {kubernetes.io/hostname: %s}, terminationGracePeriodSeconds: 1,
          containers: [{name: main, image: '%s',
            ports: [{containerPort: 8080, hostPort: 24322, hostIP: %s}]}]}
        """
            .formatted(name, node, WorkloadFixtures.IDLE, address));
  }

  private static String anyNode(TestNamespace space) {
    return WorkloadFixtures.name(space.of(Node.class).list(ListOptions.ALL).items().getLast());
  }

  private static Pod awaitUnschedulable(TestNamespace space, String pod) {
    Pod waiting =
        space.await(
            Pod.class,
            pod,
            "became unschedulable",
            one ->
                Pods.condition(one, "PodScheduled")
                    .filter(c -> "Unschedulable".equals(c.getReason()))
                    .isPresent());
    assertThat(Pods.nodeName(waiting)).isEmpty();
    assertThat(Pods.phase(waiting)).isEqualTo("Pending");
    return waiting;
  }
}
