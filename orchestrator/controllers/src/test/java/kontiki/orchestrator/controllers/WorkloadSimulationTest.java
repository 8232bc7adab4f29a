package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the controllers together under faults: safety at each step, and convergence at the end. */
class WorkloadSimulationTest {
  private static Deployment deployment(int replicas, String type) {
    return new DeploymentBuilder()
        .withNewMetadata()
        .withName("web")
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .withReplicas(replicas)
        .withProgressDeadlineSeconds(600)
        .withNewStrategy()
        .withType(type)
        .endStrategy()
        .withNewSelector()
        .addToMatchLabels("app", "web")
        .endSelector()
        .withTemplate(WorkloadFixtures.template("web", "one"))
        .endSpec()
        .build();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void maintainsReplicaCountWithoutExcessPods(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.addNode("n1");
    sim.addNode("n2");
    Resource<ReplicaSet> sets = sim.client.resource(ReplicaSet.class).inNamespace("default");
    sets.create(WorkloadFixtures.replicaSet(3));
    int[] most = {3};
    sim.invariant(() -> sim.activePods().size() <= most[0]);
    sim.run(400);
    sim.settle(() -> sets.get("web").getStatus().getReadyReplicas() == 3);
    most[0] = 6;
    sets.mergePatch("web", Map.of("spec", Map.of("replicas", 6)));
    sim.settle(() -> sim.activePods().size() == 6);
    for (int round = 0; round < 4; round++) {
      List<Pod> active = sim.activePods();
      Pod victim = active.get(sim.random.nextInt(active.size()));
      sim.pods().delete(victim.getMetadata().getName(), DeleteOptions.DEFAULT);
      sim.run(100);
    }
    sim.settle(() -> sets.get("web").getStatus().getAvailableReplicas() == 6);
    sets.mergePatch("web", Map.of("spec", Map.of("replicas", 1)));
    sim.settle(() -> sim.activePods().size() == 1);
    assertThat(sim.events).anyMatch(e -> e.startsWith("SuccessfulCreate: Created pod: web-"));
    assertThat(sim.events).anyMatch(e -> e.startsWith("SuccessfulDelete: Deleted pod: web-"));
  }

  @Test
  void adoptsAndReleasesByLabel() {
    ControllerSimulation sim = new ControllerSimulation(11);
    sim.addNode("n1");
    Resource<ReplicaSet> sets = sim.client.resource(ReplicaSet.class).inNamespace("default");
    sets.create(WorkloadFixtures.replicaSet(2));
    sim.settle(() -> sim.activePods().size() == 2);
    Pod released = sim.activePods().get(0);
    sim.pods()
        .mergePatch(
            released.getMetadata().getName(),
            Map.of("metadata", Map.of("labels", Map.of("app", "other"))));
    sim.settle(() -> sim.activePods().size() == 3);
    Pod free = sim.pods().get(released.getMetadata().getName());
    assertThat(Owners.controllerOf(free)).isEmpty();
    sim.pods()
        .mergePatch(
            free.getMetadata().getName(),
            Map.of("metadata", Map.of("labels", Map.of("app", "web"))));
    sim.settle(() -> sim.activePods().size() == 2);
    assertThat(sim.activePods()).allMatch(pod -> Owners.controllerOf(pod).isPresent());
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {21, 22, 23, 24, 25, 26})
  void rollsOutWithinSurgeAndUnavailableLimits(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.addNode("n1");
    sim.addNode("n2");
    Resource<Deployment> deployments = sim.client.resource(Deployment.class).inNamespace("default");
    deployments.create(deployment(4, "RollingUpdate"));
    sim.settle(() -> complete(deployments, 4));
    // 25% of 4: never more than 5 desired pods, and never fewer than 3 available.
    sim.invariant(() -> desiredReplicas(sim) <= 5 && ready(sim) >= 3);
    change(deployments, "two");
    sim.faults(true);
    sim.run(1500);
    sim.settle(() -> complete(deployments, 4) && images(sim).equals(Set.of("two")));
    assertThat(revisions(sim)).containsExactlyInAnyOrder("1", "2");
    change(deployments, "one");
    sim.settle(() -> complete(deployments, 4) && images(sim).equals(Set.of("one")));
    assertThat(revisions(sim)).containsExactlyInAnyOrder("2", "3");
    assertThat(deployments.get("web").getMetadata().getAnnotations())
        .containsEntry("deployment.kubernetes.io/revision", "3");
    assertThat(deployments.get("web").getStatus().getConditions())
        .anyMatch(c -> "NewReplicaSetAvailable".equals(c.getReason()));
  }

  @Test
  void recreateNeverRunsTwoVersions() {
    ControllerSimulation sim = new ControllerSimulation(31);
    sim.addNode("n1");
    Resource<Deployment> deployments = sim.client.resource(Deployment.class).inNamespace("default");
    deployments.create(deployment(3, "Recreate"));
    sim.settle(() -> complete(deployments, 3));
    sim.invariant(() -> images(sim).size() <= 1);
    change(deployments, "two");
    sim.run(600);
    sim.settle(() -> complete(deployments, 3) && images(sim).equals(Set.of("two")));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {91, 92, 93})
  void runsDaemonPodPerNodeAndUpdatesOneAtATime(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.addNode("n1");
    sim.addNode("n2");
    Resource<DaemonSet> sets = sim.client.resource(DaemonSet.class).inNamespace("default");
    sets.create(
        new DaemonSetBuilder()
            .withNewMetadata()
            .withName("agent")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withNewSelector()
            .addToMatchLabels("app", "web")
            .endSelector()
            .withTemplate(WorkloadFixtures.template("web", "one"))
            .endSpec()
            .build());
    sim.settle(() -> daemons(sim, sets) == 2);
    sim.addNode("n3");
    sim.settle(() -> daemons(sim, sets) == 3);
    sim.invariant(() -> ready(sim) >= 2);
    sets.update(
        new DaemonSetBuilder(sets.get("agent"))
            .editSpec()
            .withTemplate(WorkloadFixtures.template("web", "two"))
            .endSpec()
            .build());
    sim.faults(true);
    sim.run(600);
    sim.settle(() ->
        images(sim).equals(Set.of("two"))
            && sets.get("agent").getStatus().getUpdatedNumberScheduled() == 3
            && daemons(sim, sets) == 3);
    assertThat(sim.client.resource(ControllerRevision.class).listAll(ListOptions.ALL).items())
        .hasSize(2);
  }

  @Test
  void surgeDeletesOldDaemonPodOnceNewOneIsAvailable() {
    ControllerSimulation sim = new ControllerSimulation(33);
    sim.addNode("n1");
    sim.addNode("n2");
    sim.addNode("n3");
    Resource<DaemonSet> sets = sim.client.resource(DaemonSet.class).inNamespace("default");
    sets.create(
        new DaemonSetBuilder()
            .withNewMetadata()
            .withName("agent")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withNewSelector()
            .addToMatchLabels("app", "web")
            .endSelector()
            .withNewUpdateStrategy()
            .withType("RollingUpdate")
            .withNewRollingUpdate()
            .withNewMaxSurge(1)
            .withNewMaxUnavailable(0)
            .endRollingUpdate()
            .endUpdateStrategy()
            .withTemplate(WorkloadFixtures.template("web", "one"))
            .endSpec()
            .build());
    sim.settle(() -> daemons(sim, sets) == 3);
    sim.invariant(() -> ready(sim) >= 3 && sim.activePods().size() <= 4);
    sets.update(
        new DaemonSetBuilder(sets.get("agent"))
            .editSpec()
            .withTemplate(WorkloadFixtures.template("web", "two"))
            .endSpec()
            .build());
    sim.settle(() -> images(sim).equals(Set.of("two")) && daemons(sim, sets) == 3);
  }

  private static int daemons(ControllerSimulation sim, Resource<DaemonSet> sets) {
    Set<String> nodes = sim.activePods().stream().map(Pods::nodeName).collect(Collectors.toSet());
    DaemonSet now = sets.get("agent");
    boolean agreed =
        now.getStatus() != null
            && now.getStatus().getNumberAvailable() != null
            && now.getStatus().getNumberAvailable() == nodes.size();
    return agreed && sim.activePods().size() == nodes.size() ? nodes.size() : -1;
  }

  @Test
  void scalesProportionallyWhilePausedMidRollout() {
    ControllerSimulation sim = new ControllerSimulation(41);
    sim.addNode("n1");
    Resource<Deployment> deployments = sim.client.resource(Deployment.class).inNamespace("default");
    deployments.create(deployment(4, "RollingUpdate"));
    sim.settle(() -> complete(deployments, 4));
    change(deployments, "two");
    sim.run(60);
    deployments.mergePatch("web", Map.of("spec", Map.of("paused", true, "replicas", 8)));
    sim.settle(() -> {
      int total =
          sim.client.resource(ReplicaSet.class).listAll(ListOptions.ALL).items().stream()
              .mapToInt(s -> s.getSpec().getReplicas())
              .sum();
      return total >= 8 && total <= 10;
    });
    deployments.mergePatch("web", Map.of("spec", Map.of("paused", false)));
    sim.settle(() -> complete(deployments, 8) && images(sim).equals(Set.of("two")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Background", "Foreground"})
  void deletesDependentsOfDeletedDeployment(String policy) {
    ControllerSimulation sim = new ControllerSimulation(61);
    sim.addNode("n1");
    Resource<Deployment> deployments = sim.client.resource(Deployment.class).inNamespace("default");
    deployments.create(deployment(2, "RollingUpdate"));
    sim.settle(() -> complete(deployments, 2));
    deployments.delete("web", DeleteOptions.DEFAULT.propagating(policy));
    sim.settle(() -> sim.pods().listAll(ListOptions.ALL).items().isEmpty());
    sim.settle(() -> deployments.find("web").isEmpty());
    assertThat(sim.client.resource(ReplicaSet.class).listAll(ListOptions.ALL).items()).isEmpty();
  }

  @Test
  void copiesContainerFieldsFromTemplateToPod() {
    ControllerSimulation sim = new ControllerSimulation(63);
    sim.addNode("n1");
    ReplicaSet set = WorkloadFixtures.replicaSet(1);
    Container container = set.getSpec().getTemplate().getSpec().getContainers().getFirst();
    container.setArgs(List.of("one"));
    container.setEnv(List.of(new EnvVar("A", "b", null)));
    sim.client.resource(ReplicaSet.class).inNamespace("default").create(set);
    sim.settle(() -> sim.activePods().size() == 1);
    Container made = sim.activePods().getFirst().getSpec().getContainers().getFirst();
    assertThat(made.getArgs()).containsExactly("one");
    assertThat(made.getEnv()).hasSize(1);
  }

  @Test
  void orphanDeletionKeepsDependents() {
    ControllerSimulation sim = new ControllerSimulation(62);
    sim.addNode("n1");
    Resource<ReplicaSet> sets = sim.client.resource(ReplicaSet.class).inNamespace("default");
    sets.create(WorkloadFixtures.replicaSet(2));
    sim.settle(() -> sim.activePods().size() == 2);
    sets.delete("web", DeleteOptions.DEFAULT.propagating("Orphan"));
    sim.settle(() -> sets.find("web").isEmpty());
    assertThat(sim.activePods()).hasSize(2).allMatch(p -> Owners.controllerOf(p).isEmpty());
  }

  private static void change(Resource<Deployment> deployments, String image) {
    deployments.update(
        new DeploymentBuilder(deployments.get("web"))
            .editSpec()
            .withTemplate(WorkloadFixtures.template("web", image))
            .endSpec()
            .build());
  }

  private static boolean complete(Resource<Deployment> deployments, int replicas) {
    Deployment now = deployments.get("web");
    return now.getStatus() != null
        && now.getMetadata().getGeneration().equals(now.getStatus().getObservedGeneration())
        && now.getStatus().getUpdatedReplicas() == replicas
        && now.getStatus().getReplicas() == replicas
        && now.getStatus().getAvailableReplicas() == replicas;
  }

  private static long ready(ControllerSimulation sim) {
    return sim.activePods().stream().filter(Pods::isReady).count();
  }

  private static int desiredReplicas(ControllerSimulation sim) {
    return sim.client.resource(ReplicaSet.class).listAll(ListOptions.ALL).items().stream()
        .mapToInt(set -> set.getSpec().getReplicas())
        .sum();
  }

  private static Set<String> images(ControllerSimulation sim) {
    return sim.activePods().stream()
        .map(pod -> pod.getSpec().getContainers().get(0).getImage())
        .collect(Collectors.toSet());
  }

  private static List<String> revisions(ControllerSimulation sim) {
    return sim.client.resource(ReplicaSet.class).listAll(ListOptions.ALL).items().stream()
        .map(set -> set.getMetadata().getAnnotations().get("deployment.kubernetes.io/revision"))
        .toList();
  }
}
