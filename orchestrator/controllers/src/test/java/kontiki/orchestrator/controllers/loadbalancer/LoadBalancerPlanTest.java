package kontiki.orchestrator.controllers.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerPlan.Step;
import org.junit.jupiter.api.Test;

class LoadBalancerPlanTest {
  private static final LoadBalancerAddressPool POOL =
      LoadBalancerAddressPool.of("10.0.0.1-10.0.0.9,fd00::a-fd00::f");
  private static final String KEY = "metallb.universe.tf/allow-shared-ip";
  private static final String NAMESPACES = "kontiki.io/share-address-with-namespaces";

  private static Service service(
      String namespace, String protocol, String wanted, String... annotations) {
    ServiceBuilder service =
        new ServiceBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName("new")
            .withUid("new")
            .endMetadata()
            .withNewSpec()
            .withType("LoadBalancer")
            .withLoadBalancerIP(wanted)
            .withIpFamilies(IpFamily.of(wanted).apiName())
            .addNewPort()
            .withPort(53)
            .withProtocol(protocol)
            .endPort()
            .endSpec();
    for (int i = 0; i < annotations.length; i += 2) {
      service.editMetadata().addToAnnotations(annotations[i], annotations[i + 1]).endMetadata();
    }
    return service.build();
  }

  private static Service withAddress(String name, String address, Service service) {
    return new ServiceBuilder(service)
        .editMetadata()
        .withName(name)
        .withUid(name)
        .endMetadata()
        .withNewStatus()
        .withNewLoadBalancer()
        .addNewIngress()
        .withIp(address)
        .endIngress()
        .endLoadBalancer()
        .endStatus()
        .build();
  }

  private static List<String> steps(Service... services) {
    return LoadBalancerPlan.decide(List.of(services), POOL, Map.of()).stream()
        .map(step ->
            step.service().getMetadata().getName()
                + " "
                + switch (step) {
                  case Step.Assign give -> give.addresses();
                  case Step.Release _ -> "loses its address";
                  case Step.Reject refuse -> refuse.message();
                })
        .toList();
  }

  @Test
  void sharesAddressWithSameKeyAndDifferentPorts() {
    Service tcp = withAddress("tcp", "10.0.0.5", service("a", "TCP", "", KEY, "dns"));
    assertThat(steps(tcp, service("a", "UDP", "10.0.0.5", KEY, "dns")))
        .containsExactly("new [10.0.0.5]");
    assertThat(steps(tcp, service("a", "UDP", "", KEY, "dns"))).containsExactly("new [10.0.0.5]");
    assertThat(steps(tcp, withAddress("udp", "10.0.0.5", service("a", "UDP", "", KEY, "dns"))))
        .isEmpty();
    assertThat(steps(tcp, service("a", "TCP", "", KEY, "dns"))).containsExactly("new [10.0.0.1]");
  }

  @Test
  void rejectionExplainsSharingRequirements() {
    Service tcp = withAddress("tcp", "10.0.0.5", service("a", "TCP", "", KEY, "dns"));
    Service local = service("a", "UDP", "10.0.0.5", KEY, "dns");
    local.getSpec().setExternalTrafficPolicy("Local");
    assertThat(steps(tcp, local).getFirst()).contains("externalTrafficPolicy");
    assertThat(steps(tcp, service("a", "UDP", "10.0.0.5", KEY, "other")).getFirst())
        .contains("same annotation");
    assertThat(steps(tcp, service("a", "TCP", "10.0.0.5", KEY, "dns")).getFirst())
        .contains("port in common");
  }

  @Test
  void sharesAcrossNamespacesOnlyIfBothAllow() {
    Service closed = withAddress("tcp", "10.0.0.5", service("a", "TCP", "", KEY, "dns"));
    Service open =
        withAddress("tcp", "10.0.0.5", service("a", "TCP", "", KEY, "dns", NAMESPACES, "c, b"));
    Service requesting = service("b", "UDP", "10.0.0.5", KEY, "dns", NAMESPACES, "a");
    assertThat(steps(closed, requesting).getFirst()).contains(NAMESPACES);
    assertThat(steps(open, service("b", "UDP", "10.0.0.5", KEY, "dns")).getFirst())
        .contains(NAMESPACES);
    assertThat(steps(open, requesting)).containsExactly("new [10.0.0.5]");
  }

  @Test
  void detectsConflictAcrossIpv6Notations() {
    Service owner = withAddress("owner", "fd00::a", service("a", "TCP", "fd00::a"));
    assertThat(steps(owner, service("b", "TCP", "FD00:0::A")).getFirst())
        .contains("is in use by another Service");
  }

  @Test
  void releasesRejectedServiceAddressBeforeReassigningIt() {
    Service moving = withAddress("moving", "10.0.0.1", service("a", "TCP", "192.0.2.1"));
    assertThat(steps(moving, service("b", "TCP", "")))
        .startsWith("moving loses its address")
        .endsWith("new [10.0.0.1]");
  }

  @Test
  void releasesServiceWhoseTypeChangedAndOnlyHasTheCondition() {
    Service changed =
        new ServiceBuilder(service("a", "TCP", ""))
            .editSpec()
            .withType("ClusterIP")
            .endSpec()
            .withNewStatus()
            .addNewCondition()
            .withType(LoadBalancerController.CONDITION)
            .endCondition()
            .endStatus()
            .build();
    assertThat(steps(changed)).containsExactly("new loses its address");
  }

  @Test
  void leavesServicesWithoutClassToTheCloud() {
    Service plain = service("a", "TCP", "");
    Service ofPool =
        plain.edit().editSpec().withLoadBalancerClass(LoadBalancerPlan.CLASS).endSpec().build();
    List<Service> services = List.of(withAddress("cloud", "192.0.2.1", plain), ofPool);
    assertThat(LoadBalancerPlan.decide(services, POOL.withDefault(false), Map.of()))
        .containsExactly(new Step.Assign(ofPool, List.of("10.0.0.1")));
  }
}
