package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests PodDisruptionBudgets as pods are created and deleted. */
class DisruptionSimulationTest {
  private final ControllerSimulation sim = new ControllerSimulation(31);
  private final Resource<PodDisruptionBudget> budgets =
      sim.client.resource(PodDisruptionBudget.class).inNamespace("default");

  private void replicaSet(int replicas) {
    sim.addNode("n1");
    sim.client.resource(ReplicaSet.class).create(WorkloadFixtures.replicaSet(replicas));
  }

  private void budget(@Nullable IntOrString least, @Nullable IntOrString missing) {
    budgets.create(
        new PodDisruptionBudgetBuilder()
            .withNewMetadata()
            .withName("web")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withMinAvailable(least)
            .withMaxUnavailable(missing)
            .withNewSelector()
            .addToMatchLabels("app", "web")
            .endSelector()
            .endSpec()
            .build());
  }

  private PodDisruptionBudgetStatus status() {
    return budgets.get("web").getStatus();
  }

  private boolean allowed(int count) {
    PodDisruptionBudgetStatus status = status();
    return status != null && Integer.valueOf(count).equals(status.getDisruptionsAllowed());
  }

  private static Condition condition(PodDisruptionBudgetStatus status) {
    assertThat(status.getConditions()).hasSize(1);
    return status.getConditions().getFirst();
  }

  @ParameterizedTest(name = "least {0}, missing {1}")
  @CsvSource({"3,,3,1", "60%,,3,1", "50%,,2,2", ",1,3,1", ",30%,2,2", ",0,4,0", "5,,5,0"})
  void computesAllowedDisruptions(
      @Nullable String least, @Nullable String missing, int desired, int may) {
    replicaSet(4);
    budget(
        least == null ? null : new IntOrString(number(least)),
        missing == null ? null : new IntOrString(number(missing)));
    sim.settle(() -> status() != null && Integer.valueOf(4).equals(status().getCurrentHealthy()));
    PodDisruptionBudgetStatus status = status();
    assertThat(status.getDesiredHealthy()).isEqualTo(desired);
    assertThat(status.getDisruptionsAllowed()).isEqualTo(may);
    assertThat(status.getExpectedPods()).isEqualTo(4);
    assertThat(condition(status).getReason())
        .isEqualTo(may > 0 ? "SufficientPods" : "InsufficientPods");
  }

  @Test
  void invalidPercentageAllowsNoDisruptions() {
    replicaSet(4);
    budget(new IntOrString("half"), null);
    sim.settle(() -> status() != null);
    assertThat(status().getDisruptionsAllowed()).isZero();
    assertThat(condition(status()).getReason()).isEqualTo("SyncFailed");
    assertThat(condition(status()).getMessage()).contains("not a percentage");
  }

  private static Object number(String text) {
    return text.endsWith("%") ? text : Integer.valueOf(text);
  }

  @Test
  void grantedEvictionCountsUntilDeletionOrTimeout() {
    replicaSet(3);
    budget(new IntOrString(2), null);
    sim.settle(() -> allowed(1));
    String pod = sim.activePods().getFirst().getMetadata().getName();
    String now = Timestamps.format(sim.clock.instant());
    // Grant an eviction as the API server does.
    budgets.mergePatchStatus(
        "web",
        Map.of("status", Map.of("disruptionsAllowed", 0, "disruptedPods", Map.of(pod, now))));
    sim.settle(() -> status().getCurrentHealthy() == 2);
    assertThat(status().getDisruptionsAllowed()).isZero();
    assertThat(status().getDisruptedPods()).containsOnlyKeys(pod);
    sim.advance(Duration.ofMinutes(3));
    sim.settle(() -> allowed(1));
    assertThat(status().getDisruptedPods()).isEmpty();
    assertThat(sim.events)
        .contains("NotDeleted: Pod was expected by PDB default/web to be deleted but it wasn't");
  }

  @Test
  void resetsStaleDisruptionTarget() {
    replicaSet(1);
    sim.settle(() -> sim.activePods().size() == 1 && Pods.isReady(sim.activePods().getFirst()));
    Pod pod = sim.activePods().getFirst();
    sim.pods()
        .updateStatus(
            new PodBuilder(pod)
                .editStatus()
                .addToConditions(
                    new PodConditionBuilder()
                        .withType("DisruptionTarget")
                        .withStatus("True")
                        .withReason("EvictionByEvictionAPI")
                        .withLastTransitionTime(Timestamps.format(sim.clock.instant()))
                        .build())
                .endStatus()
                .build());
    sim.settle(() -> true);
    assertThat(target().getStatus()).isEqualTo("True");
    sim.advance(Duration.ofMinutes(3));
    sim.settle(() -> target().getStatus().equals("False"));
  }

  private PodCondition target() {
    return Pods.condition(sim.activePods().getFirst(), "DisruptionTarget").orElseThrow();
  }

  /** Requires every terminated pod to have the DisruptionTarget condition. */
  private boolean requireDisruptionTargetOnTermination(String reason) {
    return sim.pods().listAll(ListOptions.ALL).items().stream()
        .filter(pod -> Pods.isTerminating(pod) || Pods.isFinished(pod))
        .allMatch(pod ->
            Pods.condition(pod, "DisruptionTarget")
                .filter(condition -> reason.equals(condition.getReason()))
                .isPresent());
  }

  private List<String> nodesInUse() {
    return sim.activePods().stream().map(Pods::nodeName).distinct().toList();
  }

  @Test
  void taintMovesPodsToOtherNodes() {
    replicaSet(3);
    sim.settle(() -> nodesInUse().equals(List.of("n1")));
    sim.addNode("n2");
    sim.invariant(() -> requireDisruptionTargetOnTermination("DeletionByTaintManager"));
    sim.client
        .resource(Node.class)
        .mergePatch(
            "n1",
            Map.of(
                "spec",
                Map.of(
                    "unschedulable",
                    true,
                    "taints",
                    List.of(Map.of("key", "broken", "effect", "NoExecute")))));
    sim.settle(() -> sim.activePods().size() == 3 && nodesInUse().equals(List.of("n2")));
    assertThat(sim.events).anyMatch(each -> each.startsWith("TaintManagerEviction"));
  }

  @Test
  void podsOfDeletedNodeFailAndAreReplaced() {
    replicaSet(3);
    sim.settle(() -> nodesInUse().equals(List.of("n1")));
    sim.invariant(() -> requireDisruptionTargetOnTermination("DeletionByPodGC"));
    sim.client.resource(Node.class).delete("n1", DeleteOptions.DEFAULT);
    sim.addNode("n2");
    sim.settle(() -> sim.activePods().size() == 3 && nodesInUse().equals(List.of("n2")));
  }

  @Test
  void podOfMissingNodeIsMarkedAsDisrupted() {
    sim.pods()
        .create(
            new PodBuilder()
                .withNewMetadata()
                .withName("held")
                .withNamespace("default")
                .addToFinalizers("example.com/held")
                .endMetadata()
                .withNewSpec()
                .withNodeName("missing")
                .addNewContainer()
                .withName("c")
                .withImage("i")
                .endContainer()
                .endSpec()
                .build());
    sim.settle(() -> sim.pods().get("held").getMetadata().getDeletionTimestamp() != null);
    assertThat(sim.pods().get("held").getStatus().getConditions())
        .anyMatch(condition -> "DeletionByPodGC".equals(condition.getReason()));
  }

  @Test
  void allowsNoDisruptionsWhenScaleIsUnknown() {
    sim.addNode("n1");
    sim.pods()
        .create(
            new PodBuilder()
                .withNewMetadata()
                .withName("lone")
                .withNamespace("default")
                .addToLabels("app", "web")
                .addNewOwnerReference()
                .withApiVersion("example.com/v1")
                .withKind("Missing")
                .withName("gone")
                .withUid("1")
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .withNewSpec()
                .withContainers(List.of())
                .endSpec()
                .build());
    budget(null, new IntOrString(1));
    sim.settle(() -> status() != null);
    assertThat(status().getDisruptionsAllowed()).isZero();
    assertThat(condition(status()).getReason()).isEqualTo("SyncFailed");
  }
}
