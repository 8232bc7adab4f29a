package kontiki.orchestrator.controllers.podgc;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PodGcPlanTest {
  private static final String DELETED = "2026-01-01T00:00:00Z";

  private static final Map<String, Node> NODES =
      Map.of(
          "well", node("True", null),
          "lost", node("Unknown", null),
          "given-up", node("Unknown", "node.kubernetes.io/out-of-service"),
          "back", node("True", "node.kubernetes.io/out-of-service"));

  private static Node node(String ready, @Nullable String taint) {
    NodeBuilder node =
        new NodeBuilder()
            .withNewStatus()
            .addNewCondition()
            .withType("Ready")
            .withStatus(ready)
            .endCondition()
            .endStatus();
    return taint == null
        ? node.build()
        : node.withNewSpec()
            .addNewTaint("NoExecute", taint, null, "nodeshutdown")
            .endSpec()
            .build();
  }

  private static Pod pod(String node, @Nullable String deleted) {
    return new PodBuilder()
        .withNewMetadata()
        .withName("on-" + node)
        .withDeletionTimestamp(deleted)
        .endMetadata()
        .withNewSpec()
        .withNodeName(node)
        .endSpec()
        .build();
  }

  @Test
  void forceDeletesTerminatingPodsOnlyOnOutOfServiceNodes() {
    List<Pod> pods =
        List.of(
            pod("well", DELETED),
            pod("lost", DELETED),
            pod("given-up", DELETED),
            pod("given-up", null),
            pod("back", DELETED));
    PodGcPlan plan = PodGcPlan.decide(pods, NODES, 0);
    assertThat(plan)
        .isEqualTo(new PodGcPlan(List.of(), List.of(), List.of(pods.get(2)), List.of()));
  }

  @Test
  void thresholdOfZeroKeepsAllFinishedPods() {
    Pod done =
        new PodBuilder(pod("well", null))
            .editMetadata()
            .withCreationTimestamp(DELETED)
            .endMetadata()
            .withNewStatus()
            .withPhase("Succeeded")
            .endStatus()
            .build();
    assertThat(PodGcPlan.decide(List.of(done, done), NODES, 1).finished()).hasSize(1);
    assertThat(PodGcPlan.decide(List.of(done, done), NODES, 0).finished()).isEmpty();
  }

  private static Pod evicted(String namespace, String ownerKind, int second) {
    return new PodBuilder(pod("well", null))
        .editMetadata()
        .withNamespace(namespace)
        .withCreationTimestamp(Instant.parse(DELETED).plusSeconds(second).toString())
        .addNewOwnerReference()
        .withKind(ownerKind)
        .withController(true)
        .endOwnerReference()
        .endMetadata()
        .withNewStatus()
        .withPhase("Failed")
        .withReason("Evicted")
        .endStatus()
        .build();
  }

  @Test
  void aNamespaceKeepsOnlyTheNewestPodsThatAReplicaSetHasReplaced() {
    List<Pod> pods = new ArrayList<>();
    for (int second = 0; second < PodGcPlan.MAX_REPLACED + 2; second++) {
      pods.add(evicted("shop", "ReplicaSet", second));
      pods.add(evicted("shop", "Job", second));
    }
    pods.add(evicted("blog", "ReplicaSet", 0));

    assertThat(PodGcPlan.decide(pods, NODES, PodGcController.DEFAULT_THRESHOLD).finished())
        .containsExactly(evicted("shop", "ReplicaSet", 0), evicted("shop", "ReplicaSet", 1));
    assertThat(PodGcPlan.decide(pods, NODES, 0).finished()).isEmpty();
  }

  @Test
  void podsOnDeletedNodesAreOrphaned() {
    Pod orphan = pod("gone", null);
    assertThat(PodGcPlan.decide(List.of(orphan), NODES, 0).orphaned()).containsExactly(orphan);
  }

  @Test
  void forceDeletesUnscheduledTerminatingPods() {
    Pod pod = pod("", DELETED);
    assertThat(PodGcPlan.decide(List.of(pod), NODES, 0).unscheduled()).containsExactly(pod);
  }
}
