package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for Service session affinity. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class SessionAffinityTest {
  @Test
  @DisplayName("Services should have session affinity work for service with type clusterIP")
  void clusterIpHasAffinity(TestNamespace space) {
    NetworkTestPods.awaitSameBackend(
        space, NetworkTestPods.CLIENT, start(space, "ClusterIP", "ClientIP"));
  }

  @Test
  @DisplayName("Services should have session affinity work for NodePort service")
  void nodePortHasAffinity(TestNamespace space) {
    NetworkTestPods.awaitSameBackend(
        space, NetworkTestPods.CLIENT, start(space, "NodePort", "ClientIP"));
  }

  @Test
  @DisplayName("Services should be able to switch session affinity for service with type clusterIP")
  void switchesAffinityForClusterIp(TestNamespace space) {
    assertSwitchesAffinity(space, start(space, "ClusterIP", "None"));
  }

  @Test
  @DisplayName("Services should be able to switch session affinity for NodePort service")
  void switchesAffinityForNodePort(TestNamespace space) {
    assertSwitchesAffinity(space, start(space, "NodePort", "None"));
  }

  private static void assertSwitchesAffinity(TestNamespace space, String url) {
    NetworkTestPods.awaitSeveralBackends(space, NetworkTestPods.CLIENT, url);
    change(space, "ClientIP");
    NetworkTestPods.awaitSameBackend(space, NetworkTestPods.CLIENT, url);
    change(space, "None");
    NetworkTestPods.awaitSeveralBackends(space, NetworkTestPods.CLIENT, url);
  }

  private static void change(TestNamespace space, String affinity) {
    String patch = "{\"spec\":{\"sessionAffinity\":\"%s\"}}".formatted(affinity);
    assertThat(WorkloadFixtures.patch(space, Service.class, "web", patch)).isNotNull();
  }

  /** Starts three pods behind a Service, and waits until each has responded to a client. */
  private static String start(TestNamespace space, String type, String affinity) {
    NetworkTestPods.client(space);
    for (String name : new String[] {"web-a", "web-b", "web-c"}) {
      NetworkTestPods.web(space, name, "web", "");
    }
    for (String name : new String[] {"web-a", "web-b", "web-c"}) {
      NetworkTestPods.awaitPods(
          space,
          NetworkTestPods.CLIENT,
          "http://%s:8080/".formatted(NetworkTestPods.address(space, name)),
          name);
    }
    NetworkTestPods.service(
        space,
        "web",
        "type: %s, sessionAffinity: %s, selector: {app: web}, ports: [{port: 80, targetPort: 8080}]"
            .formatted(type, affinity));
    if (type.equals("ClusterIP")) {
      return "http://web/";
    }
    int port = space.of(Service.class).get("web").getSpec().getPorts().getFirst().getNodePort();
    return "http://%s:%d/".formatted(NetworkTestPods.nodes(space).values().iterator().next(), port);
  }
}
