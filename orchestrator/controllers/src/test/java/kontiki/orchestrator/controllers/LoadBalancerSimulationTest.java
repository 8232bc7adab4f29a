package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerAddressPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that LoadBalancer Services get distinct addresses from a pool of three. */
class LoadBalancerSimulationTest {
  private static final LoadBalancerAddressPool POOL =
      LoadBalancerAddressPool.of("10.200.0.128-10.200.0.130");

  private static Resource<Service> services(ControllerSimulation simulation) {
    return simulation.client.resource(Service.class).inNamespace("default");
  }

  private static void create(ControllerSimulation simulation, String name, String ofClass) {
    services(simulation)
        .create(
            new ServiceBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .withType("LoadBalancer")
                .withLoadBalancerClass(ofClass)
                .endSpec()
                .build());
  }

  private static String address(Service service) {
    List<LoadBalancerIngress> ingress =
        service.getStatus() == null || service.getStatus().getLoadBalancer() == null
            ? List.of()
            : service.getStatus().getLoadBalancer().getIngress();
    return ingress == null || ingress.isEmpty() ? "" : ingress.getFirst().getIp();
  }

  private static List<String> assigned(ControllerSimulation simulation) {
    return services(simulation).listAll(ListOptions.ALL).items().stream()
        .map(LoadBalancerSimulationTest::address)
        .filter(address -> !address.isEmpty())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void assignsDistinctAddresses(long seed) {
    ControllerSimulation simulation = new ControllerSimulation(seed, POOL);
    simulation.invariant(() -> {
      List<String> given = assigned(simulation);
      return Set.copyOf(given).size() == given.size();
    });
    IntStream.range(0, 4).forEach(i -> create(simulation, "s" + i, null));
    simulation.faults(true);
    simulation.run(1_000);
    simulation.settle(() -> assigned(simulation).size() == 3);
    String first =
        services(simulation).listAll(ListOptions.ALL).items().stream()
            .filter(one -> !address(one).isEmpty())
            .findFirst()
            .orElseThrow()
            .getMetadata()
            .getName();
    services(simulation).delete(first, DeleteOptions.DEFAULT);
    simulation.faults(true);
    simulation.run(1_000);
    // The waiting Service now has the released address.
    simulation.settle(() -> assigned(simulation).size() == 3);
  }

  @Test
  void ignoresUnmanagedServices() {
    ControllerSimulation simulation = new ControllerSimulation(5, POOL);
    create(simulation, "theirs", "example.com/balancer");
    create(simulation, "ours", "kontiki.io/load-balancer");
    simulation.settle(() -> !address(services(simulation).get("ours")).isEmpty());
    assertThat(address(services(simulation).get("theirs"))).isEmpty();
    services(simulation).mergePatch("ours", Map.of("spec", Map.of("type", "ClusterIP")));
    simulation.settle(() -> address(services(simulation).get("ours")).isEmpty());
  }

  private static List<String> addresses(ControllerSimulation simulation, String name) {
    return services(simulation).get(name).getStatus().getLoadBalancer().getIngress().stream()
        .map(LoadBalancerIngress::getIp)
        .toList();
  }

  private static void ofFamilies(ControllerSimulation simulation, String name, String... families) {
    services(simulation).mergePatch(name, Map.of("spec", Map.of("ipFamilies", List.of(families))));
  }

  @Test
  void assignsOneAddressPerIpFamily() {
    ControllerSimulation simulation =
        new ControllerSimulation(
            6, LoadBalancerAddressPool.of("10.0.0.5-10.0.0.6,fd00::5-fd00::6"));
    create(simulation, "both", null);
    create(simulation, "new", null);
    simulation.settle(() -> assigned(simulation).size() == 2);
    String first = addresses(simulation, "both").getFirst();
    ofFamilies(simulation, "both", "IPv6", "IPv4");
    simulation.settle(() -> addresses(simulation, "both").equals(List.of("fd00::5", first)));
    ofFamilies(simulation, "new", "IPv6");
    simulation.settle(() -> addresses(simulation, "new").equals(List.of("fd00::6")));
    ofFamilies(simulation, "both", "IPv4");
    simulation.settle(() -> addresses(simulation, "both").equals(List.of(first)));
  }

  @Test
  void parsesAddressRanges() {
    LoadBalancerAddressPool pool =
        LoadBalancerAddressPool.of("10.0.0.5-10.0.0.6, 10.0.1.8/31,10.0.2.1");
    Set<String> all = Set.of("10.0.0.5", "10.0.0.6", "10.0.1.8", "10.0.1.9", "10.0.2.1");
    assertThat(all).allMatch(pool::has);
    assertThat(pool.next(IpFamily.IPV4, Set.of("10.0.0.5"))).contains("10.0.0.6");
    assertThat(pool.next(IpFamily.IPV4, all)).isEmpty();
    LoadBalancerAddressPool both =
        LoadBalancerAddressPool.of("10.0.0.5,fd00::fe-fd00::100,fd00:1::/64");
    assertThat(both.next(IpFamily.IPV6, Set.of("fd00::fe", "fd00::ff"))).contains("fd00::100");
    assertThat(both.has("fd00:1::ffff:1")).isTrue();
    assertThat(both.has("fd00::101")).isFalse();
    assertThat(pool.has("10.0.2.2")).isFalse();
    for (String wrong :
        List.of("", "10.0.0.6-10.0.0.5", "10.0.0.0/33", "a-b", "10.0.0.1-", "10.0.0.1-fd00::1")) {
      assertThatThrownBy(() -> LoadBalancerAddressPool.of(wrong))
          .as(wrong)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("use a form such as");
    }
  }
}
