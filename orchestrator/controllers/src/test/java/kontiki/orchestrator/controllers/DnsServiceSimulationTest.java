package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Service;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;

/** Tests the creation of the kube-dns Service. */
class DnsServiceSimulationTest {
  @Test
  void reportsRefusedCreationAndRetries() {
    ControllerSimulation sim = new ControllerSimulation(18);
    sim.client.resource(Namespace.class).create(ControllerSimulation.namespace("kube-system"));
    sim.forbid(path -> path.endsWith("/kube-system/services"));
    sim.settle(() -> true);
    assertThat(sim.events)
        .anyMatch(each -> each.startsWith("ReconcileFailed: The dns-service controller"));

    sim.forbid(_ -> false);
    Resource<Service> services = sim.client.resource(Service.class).inNamespace("kube-system");
    sim.settle(() -> services.find("kube-dns").isPresent());
  }
}
