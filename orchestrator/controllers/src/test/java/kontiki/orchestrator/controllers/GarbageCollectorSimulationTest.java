package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the order in which objects are deleted. */
class GarbageCollectorSimulationTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void ownershipCycleDoesNotDeadlockDeletion(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    Resource<Pod> pods = sim.pods();
    List<Pod> ring = new ArrayList<>();
    for (String name : List.of("one", "two", "three")) {
      ring.add(pods.create(pod(name)));
    }
    for (int i = 0; i < ring.size(); i++) {
      OwnerReference next = Owners.controller(ring.get((i + 1) % ring.size()));
      pods.mergePatch(
          ring.get(i).getMetadata().getName(),
          Map.of("metadata", Map.of("ownerReferences", List.of(next))));
    }
    pods.delete("one", DeleteOptions.DEFAULT.propagating("Foreground"));
    sim.settle(() -> pods.listAll(ListOptions.ALL).items().isEmpty());
  }

  @Test
  void namespaceDeletesPodsFirst() {
    ControllerSimulation sim = new ControllerSimulation(5);
    Resource<Namespace> namespaces = sim.client.resource(Namespace.class);
    namespaces.create(ControllerSimulation.namespace("team"));
    Resource<Pod> pods = sim.client.resource(Pod.class).inNamespace("team");
    Pod held = pod("held");
    held.getMetadata().setFinalizers(List.of("example.com/held"));
    pods.create(held);
    Resource<ConfigMap> maps = sim.client.resource(ConfigMap.class).inNamespace("team");
    maps.create(new ConfigMapBuilder().withNewMetadata().withName("kept").endMetadata().build());
    namespaces.delete("team", DeleteOptions.DEFAULT);
    sim.settle(() ->
        Pods.isTerminating(pods.get("held"))
            && !namespaces.get("team").getStatus().getConditions().isEmpty());
    assertThat(maps.find("kept")).isPresent();
    pods.mergePatch("held", Map.of("metadata", Map.of("finalizers", List.of())));
    sim.settle(() -> namespaces.find("team").isEmpty());
  }

  /** Secrets have no informer until the garbage collector has discovered them. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void orphaningThatIsPendingAtTheStartKeepsTheDependents(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.create(ConfigMap.class, "{'metadata':{'name':'owner'}}");
    OwnerReference owner = Owners.controller(sim.in(ConfigMap.class).get("owner"));
    sim.create(
        Secret.class,
        "{'metadata':{'name':'kept','ownerReferences':[%s]}}".formatted(Json.text(owner)));
    sim.in(ConfigMap.class).delete("owner", DeleteOptions.DEFAULT.propagating("Orphan"));
    sim.settle(() -> sim.in(ConfigMap.class).find("owner").isEmpty());

    assertThat(sim.in(Secret.class).get("kept").getMetadata().getOwnerReferences()).isEmpty();
  }

  @Test
  void namespacedOwnerThatIsListedLateIsReportedOnItsClusterScopedDependent() {
    ControllerSimulation sim = new ControllerSimulation(7);
    sim.create(Secret.class, "{'metadata':{'name':'owner'}}");
    Namespace dependent = ControllerSimulation.namespace("dependent");
    dependent
        .getMetadata()
        .setOwnerReferences(List.of(Owners.controller(sim.in(Secret.class).get("owner"))));
    sim.client.resource(Namespace.class).create(dependent);

    sim.settle(
        () -> sim.events.stream().anyMatch(event -> event.startsWith("OwnerRefInvalidNamespace")));

    assertThat(sim.client.resource(Namespace.class).get("dependent").isMarkedForDeletion())
        .isFalse();
  }

  private static Pod pod(String name) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withNewSpec()
        .addNewContainer()
        .withName("main")
        .withImage("main")
        .endContainer()
        .endSpec()
        .build();
  }
}
