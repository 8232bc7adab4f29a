package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for Service session affinity. */
@ExtendWith(OnCluster.class)
class SessionAffinityTest {
  @Test
  @DisplayName("Services should have session affinity work for service with type clusterIP")
  void aClientOfAnAddressStays(Space space) {
    Traffic.awaitOne(space, Traffic.CLIENT, start(space, "ClusterIP", "ClientIP"));
  }

  @Test
  @DisplayName("Services should have session affinity work for NodePort service")
  void aClientOfANodeStays(Space space) {
    Traffic.awaitOne(space, Traffic.CLIENT, start(space, "NodePort", "ClientIP"));
  }

  @Test
  @DisplayName("Services should be able to switch session affinity for service with type clusterIP")
  void clientsOfAnAddressStayWhileTheyShould(Space space) {
    switches(space, start(space, "ClusterIP", "None"));
  }

  @Test
  @DisplayName("Services should be able to switch session affinity for NodePort service")
  void clientsOfANodeStayWhileTheyShould(Space space) {
    switches(space, start(space, "NodePort", "None"));
  }

  private static void switches(Space space, String url) {
    Traffic.awaitSeveral(space, Traffic.CLIENT, url);
    change(space, "ClientIP");
    Traffic.awaitOne(space, Traffic.CLIENT, url);
    change(space, "None");
    Traffic.awaitSeveral(space, Traffic.CLIENT, url);
  }

  private static void change(Space space, String affinity) {
    String patch = "{\"spec\":{\"sessionAffinity\":\"%s\"}}".formatted(affinity);
    assertThat(Workloads.patch(space, Service.class, "web", patch)).isNotNull();
  }

  /** Starts three pods behind a Service, and waits until each has responded to a client. */
  private static String start(Space space, String type, String affinity) {
    Traffic.client(space);
    for (String name : new String[] {"web-a", "web-b", "web-c"}) {
      Traffic.web(space, name, "web", "");
    }
    for (String name : new String[] {"web-a", "web-b", "web-c"}) {
      Traffic.awaitPods(
          space, Traffic.CLIENT, "http://%s:8080/".formatted(Traffic.address(space, name)), name);
    }
    Traffic.service(
        space,
        "web",
        "type: %s, sessionAffinity: %s, selector: {app: web}, ports: [{port: 80, targetPort: 8080}]"
            .formatted(type, affinity));
    if (type.equals("ClusterIP")) {
      return "http://web/";
    }
    int port = space.of(Service.class).get("web").getSpec().getPorts().getFirst().getNodePort();
    return "http://%s:%d/".formatted(Traffic.nodes(space).values().iterator().next(), port);
  }
}
