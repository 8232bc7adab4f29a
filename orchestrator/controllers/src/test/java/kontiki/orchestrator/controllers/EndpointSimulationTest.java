package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.ForNode;
import io.fabric8.kubernetes.api.model.discovery.v1.ForZone;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;

/** Tests the endpoints of Services as pods change and users edit them. */
class EndpointSimulationTest {
  /** Creates a Service with three pods on one node. */
  private static ControllerSimulation web(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.addNode("n1");
    sim.client
        .resource(Service.class)
        .create(
            new ServiceBuilder()
                .withNewMetadata()
                .withName("web")
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .addToSelector("app", "web")
                .addNewPort()
                .withPort(80)
                .withNewTargetPort(8080)
                .endPort()
                .endSpec()
                .build());
    Resource<ReplicaSet> sets = sim.client.resource(ReplicaSet.class).inNamespace("default");
    sets.create(WorkloadFixtures.replicaSet(3));
    sim.settle(() -> addresses(sim).size() == 3);
    return sim;
  }

  @Test
  void hintsFollowServiceAndNodeZone() {
    ControllerSimulation sim = web(53);
    distribute(sim, "PreferSameNode");
    sim.settle(() -> hints(sim).equals(Set.of("n1")));
    sim.client
        .resource(Node.class)
        .mergePatch(
            "n1",
            Map.of("metadata", Map.of("labels", Map.of("topology.kubernetes.io/zone", "east"))));
    sim.settle(() -> hints(sim).equals(Set.of("n1", "east")));
    for (String word : List.of("PreferSameZone", "PreferClose")) {
      distribute(sim, word);
      sim.settle(() -> hints(sim).equals(Set.of("east")));
      distribute(sim, null);
      sim.settle(() -> hints(sim).isEmpty());
    }
  }

  private static void distribute(ControllerSimulation sim, String how) {
    edit(sim, spec -> spec.setTrafficDistribution(how));
  }

  private static void edit(ControllerSimulation sim, Consumer<ServiceSpec> change) {
    Resource<Service> services = sim.client.resource(Service.class).inNamespace("default");
    Service service = services.get("web");
    change.accept(service.getSpec());
    services.update(service);
  }

  private static List<EndpointSlice> slices(ControllerSimulation sim) {
    return sim.client.resource(EndpointSlice.class).listAll(ListOptions.ALL).items();
  }

  private static Set<String> hints(ControllerSimulation sim) {
    return slices(sim).stream()
        .flatMap(slice -> slice.getEndpoints().stream())
        .flatMap(one -> Stream.ofNullable(one.getHints()))
        .flatMap(one ->
            Stream.concat(
                one.getForNodes().stream().map(ForNode::getName),
                one.getForZones().stream().map(ForZone::getName)))
        .collect(Collectors.toSet());
  }

  @Test
  void keepsSlicesWhenSelectorIsRemoved() {
    ControllerSimulation sim = web(54);
    sim.settle(() -> sliceAddresses(sim).size() == 3);
    List<EndpointSlice> before = slices(sim);
    edit(sim, spec -> spec.setSelector(Map.of()));
    // From now on the Service's Endpoints are mirrored.
    sim.settle(() -> slices(sim).size() > before.size());
    sim.client
        .resource(ReplicaSet.class)
        .inNamespace("default")
        .mergePatch("web", Map.of("spec", Map.of("replicas", 0)));
    sim.settle(() -> sim.pods().listAll(ListOptions.ALL).items().isEmpty());
    assertThat(slices(sim)).containsAll(before);
  }

  @Test
  void updatesEndpointsAsPodsChange() {
    ControllerSimulation sim = web(51);
    Resource<ReplicaSet> sets = sim.client.resource(ReplicaSet.class).inNamespace("default");
    assertThat(sliceAddresses(sim)).isEqualTo(addresses(sim));
    sets.mergePatch("web", Map.of("spec", Map.of("replicas", 0)));
    sim.settle(() -> addresses(sim).isEmpty() && sliceAddresses(sim).isEmpty());
    sim.client.resource(Service.class).inNamespace("default").delete("web", DeleteOptions.DEFAULT);
    sim.settle(() ->
        sim.client.resource(EndpointSlice.class).listAll(ListOptions.ALL).items().isEmpty()
            && sim.client.resource(Endpoints.class).listAll(ListOptions.ALL).items().isEmpty());
  }

  @Test
  void mirrorsEndpointsOfSelectorlessService() {
    ControllerSimulation sim = new ControllerSimulation(52);
    sim.client
        .resource(Service.class)
        .create(
            new ServiceBuilder()
                .withNewMetadata()
                .withName("outside")
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .addNewPort()
                .withPort(80)
                .endPort()
                .endSpec()
                .build());
    Resource<Endpoints> endpoints = sim.client.resource(Endpoints.class).inNamespace("default");
    endpoints.create(
        new EndpointsBuilder()
            .withNewMetadata()
            .withName("outside")
            .withNamespace("default")
            .endMetadata()
            .addNewSubset()
            .addNewAddress()
            .withIp("192.0.2.1")
            .endAddress()
            .addNewAddress()
            .withIp("2001:DB8:0::1")
            .endAddress()
            .addNewPort()
            .withPort(8080)
            .endPort()
            .endSubset()
            .build());
    sim.settle(() -> sliceAddresses(sim).equals(Set.of("192.0.2.1", "2001:db8::1")));
    assertThat(sim.client.resource(EndpointSlice.class).listAll(ListOptions.ALL).items())
        .extracting(EndpointSlice::getAddressType)
        .containsExactlyInAnyOrder("IPv4", "IPv6");
    endpoints.mergePatch(
        "outside",
        Map.of(
            "subsets",
            List.of(
                Map.of(
                    "addresses", List.of(Map.of("ip", "192.0.2.7")),
                    "ports", List.of(Map.of("port", 8080))))));
    sim.settle(() -> sliceAddresses(sim).equals(Set.of("192.0.2.7")));
    endpoints.delete("outside", DeleteOptions.DEFAULT);
    sim.settle(
        () -> sim.client.resource(EndpointSlice.class).listAll(ListOptions.ALL).items().isEmpty());
  }

  private static Set<String> addresses(ControllerSimulation sim) {
    return sim.client.resource(Endpoints.class).listAll(ListOptions.ALL).items().stream()
        .flatMap(e -> e.getSubsets().stream())
        .flatMap(s -> s.getAddresses().stream())
        .map(a -> a.getIp())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> sliceAddresses(ControllerSimulation sim) {
    return sim.client.resource(EndpointSlice.class).listAll(ListOptions.ALL).items().stream()
        .flatMap(slice -> slice.getEndpoints().stream())
        .filter(e -> Boolean.TRUE.equals(e.getConditions().getReady()))
        .flatMap(e -> e.getAddresses().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
