package kontiki.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.node.proxy.ServiceHealthServer.ServiceHealth;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.Test;

class LoadBalancerAnnouncementsTest {
  private static <T> T read(Class<T> type, String json) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  private static Node node(String name, String ready) {
    return read(
        Node.class,
        "{'metadata': {'name': '%s'}, 'status': {'conditions': [{'type': 'Ready', 'status': '%s'}]}}"
            .formatted(name, ready));
  }

  private static Service service(int number, String policy, String condition) {
    return read(
        Service.class,
        """
        {'metadata': {'namespace': 'default', 'name': 's%d'},
          'spec': {'type': 'LoadBalancer', 'externalTrafficPolicy': '%s', 'clusterIP': '10.96.0.9',
            'ports': [{'port': 80}], 'healthCheckNodePort': 31000},
          'status': {'loadBalancer': {'ingress': [{'ip': '10.0.0.%d'}]},
            'conditions': [{'type': '%s', 'status': 'True'}]}}
        """
            .formatted(number, policy, number, condition));
  }

  private static List<String> announcingNodes(
      List<Service> services, List<EndpointSlice> slices, List<Node> nodes, String address) {
    return nodes.stream()
        .map(node -> node.getMetadata().getName())
        .filter(
            name -> LoadBalancerAnnouncements.of(services, slices, nodes, name).contains(address))
        .toList();
  }

  private static final String FROM_POOL = "kontiki.io/AddressFromPool";

  @Test
  void oneReadyNodeAnnouncesEachAddress() {
    List<Service> services =
        IntStream.range(0, 30).mapToObj(i -> service(i, "Cluster", FROM_POOL)).toList();
    List<Node> nodes = Stream.of("a", "b", "c").map(name -> node(name, "True")).toList();
    List<Node> without = List.of(node("a", "False"), nodes.get(1), nodes.get(2));
    List<String> before = new ArrayList<>();
    for (int i = 0; i < services.size(); i++) {
      List<String> now = announcingNodes(services, List.of(), nodes, "10.0.0." + i);
      assertThat(now).hasSize(1);
      before.addAll(now);
      List<String> later = announcingNodes(services, List.of(), without, "10.0.0." + i);
      assertThat(later).hasSize(1).doesNotContain("a");
      if (!now.contains("a")) {
        assertThat(later).as("only the failed node's addresses move").isEqualTo(now);
      }
    }
    assertThat(before).contains("a", "b", "c");
  }

  @Test
  void ignoresAddressesOfOtherLoadBalancers() {
    assertThat(
            LoadBalancerAnnouncements.of(
                List.of(service(1, "Cluster", "example.com/Other")),
                List.of(),
                List.of(node("a", "True")),
                "a"))
        .isEmpty();
  }

  @Test
  void localTrafficPolicyElectsNodeWithEndpoint() {
    List<Node> nodes = Stream.of("a", "b", "c").map(name -> node(name, "True")).toList();
    for (String place : List.of("a", "b", "c")) {
      EndpointSlice slice =
          read(
              EndpointSlice.class,
              """
              {'metadata': {'namespace': 'default', 'name': 'x',
                  'labels': {'kubernetes.io/service-name': 's1'}}, 'addressType': 'IPv4',
                'ports': [{'port': 8080}],
                'endpoints': [{'addresses': ['10.244.0.2'], 'nodeName': '%s'}]}
              """
                  .formatted(place));
      List<Service> services = List.of(service(1, "Local", FROM_POOL));
      assertThat(announcingNodes(services, List.of(slice), nodes, "10.0.0.1"))
          .containsExactly(place);
      assertThat(ServiceHealthServer.of(services, List.of(slice), place))
          .isEqualTo(Map.of(31000, new ServiceHealth("default", "s1", 1)));
      assertThat(ServiceHealthServer.of(services, List.of(slice), "other"))
          .isEqualTo(Map.of(31000, new ServiceHealth("default", "s1", 0)));
    }
  }
}
