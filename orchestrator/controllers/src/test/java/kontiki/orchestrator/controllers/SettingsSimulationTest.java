package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;

/** Tests the events for settings that are wrong. */
class SettingsSimulationTest {
  private final ControllerSimulation sim = new ControllerSimulation(19);

  private List<String> settle() {
    sim.settle(() -> true);
    List<String> events =
        sim.events.stream().filter(one -> one.startsWith("InvalidSetting")).toList();
    sim.events.clear();
    return events;
  }

  @Test
  void recordsEachProblemOfAConfigMapOnce() {
    sim.client.resource(Namespace.class).create(ControllerSimulation.namespace("kube-system"));
    Resource<ConfigMap> configMaps = sim.client.resource(ConfigMap.class);
    for (String namespace : List.of("kube-system", "default")) {
      configMaps.create(
          ControllerSimulation.read(
              ConfigMap.class,
              "{'metadata': {'name': 'kube-dns', 'namespace': '%s'}, 'data': {'one': ''}}"
                  .formatted(namespace)));
    }
    assertThat(settle()).singleElement().asString().contains("the key one has no effect");

    configMaps.inNamespace("kube-system").mergePatch("kube-dns", Map.of("data", Map.of("two", "")));
    assertThat(settle()).singleElement().asString().contains("the key two has no effect");
  }

  @Test
  void recordsAProblemAgainIfItReturns() {
    sim.addNode("n1");
    assertThat(settle()).isEmpty();
    for (String problem : List.of("a is invalid", "", "a is invalid")) {
      var annotations = Map.of("problems.kontiki.io/kubelet", problem);
      sim.client
          .resource(Node.class)
          .mergePatch("n1", Map.of("metadata", Map.of("annotations", annotations)));
      assertThat(settle())
          .isEqualTo(
              problem.isEmpty() ? List.of() : List.of("InvalidSetting: kubelet: " + problem));
    }
  }
}
