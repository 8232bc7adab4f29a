package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ReplicationControllerBuilder;
import io.fabric8.kubernetes.api.model.ReplicationControllerStatus;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the ReplicationController behavior that the Kubernetes conformance tests expect. */
class ReplicationControllerSimulationTest {
  private static ReplicationController controller(int replicas) {
    return new ReplicationControllerBuilder()
        .withNewMetadata()
        .withName("old")
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .withReplicas(replicas)
        .addToSelector("app", "old")
        .withTemplate(WorkloadFixtures.template("old", "one"))
        .endSpec()
        .build();
  }

  private static ControllerSimulation simulation(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.addNode("n1");
    return sim;
  }

  private static Resource<ReplicationController> controllers(ControllerSimulation sim) {
    return sim.client.resource(ReplicationController.class).inNamespace("default");
  }

  private static void scale(ControllerSimulation sim, int replicas) {
    controllers(sim).mergePatch("old", Map.of("spec", Map.of("replicas", replicas)));
  }

  private static ReplicationControllerStatus status(ControllerSimulation sim) {
    ReplicationControllerStatus status = controllers(sim).get("old").getStatus();
    return status == null ? new ReplicationControllerStatus() : status;
  }

  private static boolean allReady(ControllerSimulation sim, int replicas) {
    return sim.activePods().size() == replicas
        && Integer.valueOf(replicas).equals(status(sim).getAvailableReplicas())
        && Integer.valueOf(replicas).equals(status(sim).getFullyLabeledReplicas());
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4})
  void runsReplicasAndScales(long seed) {
    ControllerSimulation sim = simulation(seed);
    controllers(sim).create(controller(3));
    sim.invariant(() -> sim.activePods().size() <= 3);
    sim.run(400);
    sim.settle(() -> allReady(sim, 3));
    assertThat(sim.activePods()).allMatch(Pods::isReady);
    scale(sim, 1);
    sim.faults(true);
    sim.run(300);
    sim.settle(() -> allReady(sim, 1));
    controllers(sim).delete("old", DeleteOptions.DEFAULT);
    sim.settle(() -> sim.activePods().isEmpty());
  }

  @Test
  void adoptsMatchingPodAndReleasesUnmatchedPod() {
    ControllerSimulation sim = simulation(11);
    Pod orphan =
        new PodBuilder()
            .withNewMetadata()
            .withName("orphan")
            .withNamespace("default")
            .addToLabels("app", "old")
            .endMetadata()
            .withSpec(controller(1).getSpec().getTemplate().getSpec())
            .build();
    sim.pods().create(orphan);
    controllers(sim).create(controller(1));
    sim.settle(() -> allReady(sim, 1));
    OwnerReference owner = Owners.controllerOf(sim.pods().get("orphan")).orElseThrow();
    assertThat(owner.getKind()).isEqualTo("ReplicationController");
    assertThat(owner.getApiVersion()).isEqualTo("v1");
    sim.pods()
        .mergePatch("orphan", Map.of("metadata", Map.of("labels", Map.of("app", "released"))));
    sim.settle(() -> sim.activePods().size() == 2);
    assertThat(Owners.controllerOf(sim.pods().get("orphan"))).isEmpty();
  }

  @Test
  void reportsReplicaFailureWhilePodsAreRejected() {
    ControllerSimulation sim = simulation(21);
    controllers(sim).create(controller(2));
    sim.settle(() -> allReady(sim, 2));
    sim.rejectPods(true);
    scale(sim, 3);
    sim.settle(() -> !status(sim).getConditions().isEmpty());
    assertThat(status(sim).getConditions())
        .singleElement()
        .matches(c -> c.getType().equals("ReplicaFailure") && c.getStatus().equals("True"))
        .matches(c -> c.getReason().equals("FailedCreate"));
    scale(sim, 2);
    sim.settle(() -> allReady(sim, 2) && status(sim).getConditions().isEmpty());
  }
}
