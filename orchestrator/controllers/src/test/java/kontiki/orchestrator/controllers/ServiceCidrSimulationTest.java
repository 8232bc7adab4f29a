package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.networking.v1.IPAddress;
import io.fabric8.kubernetes.api.model.networking.v1.IPAddressBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDRBuilder;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that ServiceCIDRs become ready and cannot be deleted while a Service uses one of their IPs.
 */
class ServiceCidrSimulationTest {
  private static Resource<ServiceCIDR> serviceCidrs(ControllerSimulation simulation) {
    return simulation.client.resource(ServiceCIDR.class);
  }

  private static Resource<IPAddress> addresses(ControllerSimulation simulation) {
    return simulation.client.resource(IPAddress.class);
  }

  private static void createServiceCidr(
      ControllerSimulation simulation, String name, String... cidrs) {
    serviceCidrs(simulation)
        .create(
            new ServiceCIDRBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withCidrs(cidrs)
                .endSpec()
                .build());
  }

  private static void createAddress(
      ControllerSimulation simulation, String address, String manager) {
    addresses(simulation)
        .create(
            new IPAddressBuilder()
                .withNewMetadata()
                .withName(address)
                .addToLabels("ipaddress.kubernetes.io/managed-by", manager)
                .endMetadata()
                .build());
  }

  private static String ready(ControllerSimulation simulation, String name) {
    ServiceCIDR range = serviceCidrs(simulation).get(name);
    List<Condition> conditions =
        range.getStatus() == null ? List.of() : range.getStatus().getConditions();
    return String.join(
        " ", conditions.stream().map(each -> each.getStatus() + each.getReason()).toList());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void blocksDeletionWhileAddressIsInUse(long seed) {
    ControllerSimulation simulation = new ControllerSimulation(seed);
    createServiceCidr(simulation, "more", "10.1.0.0/24");
    createServiceCidr(simulation, "other", "10.2.0.0/24");
    simulation.faults(true);
    simulation.run(1_000);
    simulation.settle(() -> ready(simulation, "more").equals("True"));
    createAddress(simulation, "10.1.0.7", "ipallocator.k8s.io");
    serviceCidrs(simulation).delete("more", DeleteOptions.DEFAULT);
    simulation.invariant(() ->
        serviceCidrs(simulation).find("more").isPresent()
            || addresses(simulation).find("10.1.0.7").isEmpty());
    simulation.faults(true);
    simulation.run(1_000);
    simulation.settle(() -> ready(simulation, "more").equals("FalseTerminating"));
    simulation.advance(Duration.ofMinutes(1));
    simulation.settle(() -> serviceCidrs(simulation).find("more").isPresent());
    addresses(simulation).delete("10.1.0.7", DeleteOptions.DEFAULT);
    simulation.settle(() -> serviceCidrs(simulation).find("more").isEmpty());
    assertThat(ready(simulation, "other")).isEqualTo("True");
  }

  @Test
  void allowsDeletionWhenAnotherCidrCoversAddresses() {
    ControllerSimulation simulation = new ControllerSimulation(5);
    createServiceCidr(simulation, "small", "10.1.0.0/24");
    createServiceCidr(simulation, "large", "10.0.0.0/8");
    createAddress(simulation, "10.1.0.7", "ipallocator.k8s.io");
    simulation.settle(() -> ready(simulation, "small").equals("True"));
    serviceCidrs(simulation).delete("small", DeleteOptions.DEFAULT);
    simulation.settle(() -> serviceCidrs(simulation).find("small").isEmpty());
    serviceCidrs(simulation).delete("large", DeleteOptions.DEFAULT);
    simulation.settle(() -> ready(simulation, "large").equals("FalseTerminating"));
  }

  /** API servers observe the deletion with a delay and may allocate an IP until then. */
  @Test
  void waitsForGracePeriodBeforeDeletion() {
    ControllerSimulation simulation = new ControllerSimulation(6);
    createServiceCidr(simulation, "more", "10.1.0.0/24");
    createAddress(simulation, "10.1.0.7", "example.com");
    simulation.settle(() -> ready(simulation, "more").equals("True"));
    serviceCidrs(simulation).delete("more", DeleteOptions.DEFAULT);
    simulation.settle(() -> true);
    assertThat(serviceCidrs(simulation).find("more")).isPresent();
    createAddress(simulation, "10.1.0.8", "ipallocator.k8s.io");
    simulation.advance(Duration.ofSeconds(20));
    simulation.settle(() -> ready(simulation, "more").equals("FalseTerminating"));
    addresses(simulation).delete("10.1.0.8", DeleteOptions.DEFAULT);
    simulation.settle(() -> serviceCidrs(simulation).find("more").isEmpty());
  }
}
