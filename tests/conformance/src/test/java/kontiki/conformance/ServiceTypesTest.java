package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for Service types and changes between them. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ServiceTypesTest {
  private static final String PORTS =
      "\"selector\":{\"app\":\"web\"},\"ports\":[{\"port\":80,\"targetPort\":8080}]";

  @Test
  @DisplayName("Services should be able to create a functioning NodePort service")
  void nodePortIsOpenOnEachNode(TestNamespace space) {
    NetworkTestPods.client(space);
    NetworkTestPods.web(space, "web-a", "web", "");
    NetworkTestPods.web(space, "web-b", "web", "");
    NetworkTestPods.service(
        space,
        "web",
        "type: NodePort, selector: {app: web}, ports: [{port: 80, targetPort: 8080}]");
    ServiceSpec spec = space.of(Service.class).get("web").getSpec();
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://web/", "web-a", "web-b");
    NetworkTestPods.awaitPods(
        space, NetworkTestPods.CLIENT, "http://" + spec.getClusterIP() + "/", "web-a", "web-b");
    awaitAtEachNode(space, spec, "web-a", "web-b");
  }

  @Test
  @DisplayName("Services should be able to change the type from ExternalName to ClusterIP")
  void changesExternalNameToClusterIp(TestNamespace space) {
    NetworkTestPods.client(space);
    NetworkTestPods.web(space, "web-a", "web", "");
    NetworkTestPods.service(space, "moves", "type: ExternalName, externalName: example.com");
    Service changed = change(space, "{\"type\":\"ClusterIP\",\"externalName\":null," + PORTS + "}");
    assertThat(changed.getSpec().getClusterIP()).isNotEmpty();
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://moves/", "web-a");
  }

  @Test
  @DisplayName("Services should be able to change the type from ExternalName to NodePort")
  void changesExternalNameToNodePort(TestNamespace space) {
    NetworkTestPods.client(space);
    NetworkTestPods.web(space, "web-a", "web", "");
    NetworkTestPods.service(space, "moves", "type: ExternalName, externalName: example.com");
    Service changed = change(space, "{\"type\":\"NodePort\",\"externalName\":null," + PORTS + "}");
    assertThat(changed.getSpec().getClusterIP()).isNotEmpty();
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://moves/", "web-a");
    awaitAtEachNode(space, changed.getSpec(), "web-a");
  }

  @Test
  @DisplayName("Services should be able to change the type from ClusterIP to ExternalName")
  void changesClusterIpToExternalName(TestNamespace space) {
    assertBecomesExternalName(space, "type: ClusterIP");
  }

  @Test
  @DisplayName("Services should be able to change the type from NodePort to ExternalName")
  void changesNodePortToExternalName(TestNamespace space) {
    assertBecomesExternalName(space, "type: NodePort");
  }

  private static void assertBecomesExternalName(TestNamespace space, String type) {
    NetworkTestPods.client(space);
    NetworkTestPods.web(space, "web-a", "web", "");
    String ports = "selector: {app: web}, ports: [{port: 8080}]";
    NetworkTestPods.service(space, "target", ports);
    NetworkTestPods.service(space, "moves", type + ", " + ports);
    String target = "target.%s.svc.cluster.local".formatted(space.name());
    Service changed =
        change(
            space,
            ("{\"type\":\"ExternalName\",\"externalName\":\"%s\",\"clusterIP\":null,"
                    + "\"clusterIPs\":null}")
                .formatted(target));
    assertThat(changed.getSpec().getClusterIP()).isNullOrEmpty();
    assertThat(changed.getSpec().getPorts())
        .allSatisfy(port -> assertThat(port.getNodePort()).isNull());
    ClusterDnsTest.awaitRecord(
        space, "moves.%s.svc.cluster.local".formatted(space.name()), "canonical name = " + target);
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://moves:8080/", "web-a");
  }

  private static Service change(TestNamespace space, String spec) {
    return WorkloadFixtures.patch(space, Service.class, "moves", "{\"spec\":" + spec + "}");
  }

  private static void awaitAtEachNode(TestNamespace space, ServiceSpec spec, String... pods) {
    int port = spec.getPorts().getFirst().getNodePort();
    for (String node : NetworkTestPods.nodes(space).values()) {
      NetworkTestPods.awaitPods(
          space, NetworkTestPods.CLIENT, "http://%s:%d/".formatted(node, port), pods);
    }
  }
}
