package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Test;

/** Tests the objects provisioned for namespaces, service accounts and nodes, and their cleanup. */
class ProvisionSimulationTest {
  private static Set<String> podCidrs(ControllerSimulation sim) {
    return sim.client.resource(Node.class).listAll(ListOptions.ALL).items().stream()
        .filter(node -> node.getSpec() != null && node.getSpec().getPodCIDR() != null)
        .map(node -> String.join(" ", node.getSpec().getPodCIDRs()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void populatesTokenSecretAndDeletesItWithServiceAccount() {
    ControllerSimulation sim = new ControllerSimulation(72);
    Resource<ServiceAccount> accounts =
        sim.client.resource(ServiceAccount.class).inNamespace("default");
    accounts.create(
        new ServiceAccountBuilder()
            .withNewMetadata()
            .withName("default")
            .withNamespace("default")
            .endMetadata()
            .build());
    Resource<Secret> secrets = sim.client.resource(Secret.class).inNamespace("default");
    secrets.create(
        new SecretBuilder()
            .withNewMetadata()
            .withName("token")
            .withNamespace("default")
            .addToAnnotations("kubernetes.io/service-account.name", "default")
            .endMetadata()
            .withType("kubernetes.io/service-account-token")
            .build());
    sim.settle(() ->
        secrets
            .find("token")
            .filter(s -> s.getData() != null && s.getData().containsKey("token"))
            .isPresent());
    assertThat(secrets.get("token").getData()).containsKeys("ca.crt", "namespace", "token");
    accounts.delete("default", DeleteOptions.DEFAULT);
    sim.settle(() -> secrets.find("token").isEmpty());
  }

  @Test
  void populatesAndCleansUpNamespaces() {
    ControllerSimulation sim = new ControllerSimulation(71);
    sim.addNode("n1");
    sim.client.resource(Namespace.class).create(ControllerSimulation.namespace("team"));
    Resource<ServiceAccount> accounts =
        sim.client.resource(ServiceAccount.class).inNamespace("team");
    Resource<ConfigMap> maps = sim.client.resource(ConfigMap.class).inNamespace("team");
    sim.settle(
        () -> accounts.find("default").isPresent() && maps.find("kube-root-ca.crt").isPresent());
    maps.delete("kube-root-ca.crt", DeleteOptions.DEFAULT);
    sim.settle(() -> maps.find("kube-root-ca.crt").isPresent());
    assertThat(maps.get("kube-root-ca.crt").getData()).containsEntry("ca.crt", "CA");
    sim.rootCertificates.update("CA and its successor");
    sim.settle(() -> maps.get("kube-root-ca.crt").getData().containsValue("CA and its successor"));
    sim.client.resource(Namespace.class).delete("team", DeleteOptions.DEFAULT);
    sim.settle(() -> sim.client.resource(Namespace.class).find("team").isEmpty());
    assertThat(maps.listAll(ListOptions.ALL).items()).isEmpty();
    assertThat(accounts.listAll(ListOptions.ALL).items()).isEmpty();
  }

  @Test
  void maintainsDnsService() {
    ControllerSimulation sim = new ControllerSimulation(91);
    sim.client.resource(Namespace.class).create(ControllerSimulation.namespace("kube-system"));
    Resource<Service> services = sim.client.resource(Service.class).inNamespace("kube-system");
    sim.settle(() -> services.find("kube-dns").isPresent());
    Service made = services.get("kube-dns");
    assertThat(made.getSpec().getClusterIP()).isEqualTo("10.96.0.10");
    assertThat(made.getSpec().getPorts())
        .extracting(ServicePort::getProtocol)
        .containsExactly("UDP", "TCP");
    services.delete("kube-dns", DeleteOptions.DEFAULT);
    sim.settle(() -> services.find("kube-dns").isPresent());
  }

  @Test
  void assignsEachNodeDistinctCidrPerFamily() {
    ControllerSimulation sim = new ControllerSimulation(81);
    for (int i = 0; i < 5; i++) {
      sim.addNode("n" + i);
    }
    sim.settle(() -> podCidrs(sim).size() == 5);
    assertThat(podCidrs(sim))
        .contains("10.244.0.0/24 fd00:10:244::/64", "10.244.4.0/24 fd00:10:244:4::/64");
    sim.client.resource(Node.class).delete("n2", DeleteOptions.DEFAULT);
    sim.settle(() -> podCidrs(sim).size() == 4);
    sim.addNode("n9");
    sim.settle(() -> podCidrs(sim).size() == 5);
  }
}
