package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointPort;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for a Service's endpoints, both in the API and as clients see them. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ServiceEndpointsTest {
  @Test
  @DisplayName("Services should serve a basic endpoint from pods")
  void endpointsFollowPods(TestNamespace space) {
    NetworkTestPods.client(space);
    NetworkTestPods.service(
        space, "web", "selector: {app: web}, ports: [{port: 80, targetPort: 8080}]");
    awaitSlices(space, "web", Map.of());
    NetworkTestPods.web(space, "web-a", "web", "");
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://web/", "web-a");
    NetworkTestPods.web(space, "web-b", "web", "");
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://web/", "web-a", "web-b");
    space.delete(Pod.class, "web-a");
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://web/", "web-b");
    space.delete(Pod.class, "web-b");
    awaitSlices(space, "web", Map.of());
  }

  @Test
  @DisplayName("Services should serve multiport endpoints from pods")
  void eachPodServesItsOwnPort(TestNamespace space) {
    NetworkTestPods.service(
        space,
        "web",
        "selector: {app: web}, ports: [{name: one, port: 80, targetPort: first},"
            + " {name: two, port: 81, targetPort: second}]");
    awaitSlices(space, "web", Map.of());
    idle(space, "a", "{name: first, containerPort: 100}");
    String a = NetworkTestPods.address(space, "a");
    awaitSlices(space, "web", Map.of(100, Set.of(a)));
    idle(space, "b", "{name: second, containerPort: 101}");
    String b = NetworkTestPods.address(space, "b");
    awaitSlices(space, "web", Map.of(100, Set.of(a), 101, Set.of(b)));
    space.delete(Pod.class, "a");
    awaitSlices(space, "web", Map.of(101, Set.of(b)));
  }

  @Test
  @DisplayName("Services should serve endpoints on same port and different protocols")
  void servesSamePortOnTwoProtocols(TestNamespace space) {
    NetworkTestPods.tools(space, "one", "both", "");
    NetworkTestPods.service(
        space,
        "both",
        """
        selector: {app: both}, ports: [
          {name: tcp, port: 80, targetPort: 8080, protocol: TCP},
          {name: udp, port: 80, targetPort: %d, protocol: UDP}]
        """
            .formatted(NetworkTestPods.UDP_PORT));
    space.awaitReady("one");
    NetworkTestPods.awaitPods(space, "one", "http://both/", "one");
    assertThat(NetworkTestPods.queryOverUdp(space, "one", "both", 80)).isEqualTo("one");
  }

  @Test
  @DisplayName(
      "EndpointSlice should create Endpoints and EndpointSlices for Pods matching a Service")
  void slicesGroupPodsByPort(TestNamespace space) {
    Map<Integer, Set<String>> wanted = startNamedPorts(space);
    awaitSlices(space, "named", wanted);
    awaitSlices(space, "numbered", Map.of(100, addresses(space)));
    awaitSlices(space, "nobody", Map.of());
  }

  @Test
  @DisplayName("EndpointsController should create Endpoints for Pods matching a Service")
  void endpointsGroupPodsByPort(TestNamespace space) {
    Map<Integer, Set<String>> wanted = startNamedPorts(space);
    awaitEndpoints(space, "named", wanted);
    awaitEndpoints(space, "numbered", Map.of(100, addresses(space)));
    awaitEndpoints(space, "nobody", Map.of());
  }

  @Test
  @DisplayName(
      "EndpointSlice should support a Service with multiple endpoint IPs specified in multiple"
          + " EndpointSlices")
  void combinesEndpointsOfSeveralSlices(TestNamespace space) {
    startWithoutSelector(space, "ports: [{port: 80}]");
    slice(space, "web-a", "{port: 8080}");
    slice(space, "web-b", "{port: 8080}");
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://hand/", "web-a", "web-b");
  }

  @Test
  @DisplayName(
      "EndpointSlice should support a Service with multiple ports specified in multiple"
          + " EndpointSlices")
  void combinesPortsOfSeveralSlices(TestNamespace space) {
    startWithoutSelector(space, "ports: [{name: one, port: 80}, {name: two, port: 81}]");
    slice(space, "web-a", "{name: one, port: 8080}");
    slice(space, "web-b", "{name: two, port: 8080}");
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://hand/", "web-a");
    NetworkTestPods.awaitPods(space, NetworkTestPods.CLIENT, "http://hand:81/", "web-b");
  }

  private static void startWithoutSelector(TestNamespace space, String ports) {
    NetworkTestPods.client(space);
    NetworkTestPods.web(space, "web-a", "web", "");
    NetworkTestPods.web(space, "web-b", "web", "");
    NetworkTestPods.service(space, "hand", ports);
  }

  private static void slice(TestNamespace space, String pod, String port) {
    space.create(
        EndpointSlice.class,
        """
        metadata: {name: %s, labels: {kubernetes.io/service-name: hand}}
        addressType: IPv4
        ports: [%s]
        endpoints: [{addresses: ['%s']}]
        """
            .formatted(pod, port, NetworkTestPods.address(space, pod)));
  }

  /** Starts three Services and two pods that use the same name for different ports. */
  private static Map<Integer, Set<String>> startNamedPorts(TestNamespace space) {
    idle(space, "a", "{name: web, containerPort: 100}");
    idle(space, "b", "{name: web, containerPort: 200}");
    NetworkTestPods.service(
        space, "named", "selector: {app: web}, ports: [{port: 80, targetPort: web}]");
    NetworkTestPods.service(
        space, "numbered", "selector: {app: web}, ports: [{port: 80, targetPort: 100}]");
    NetworkTestPods.service(space, "nobody", "selector: {app: nobody}, ports: [{port: 80}]");
    return Map.of(
        100,
        Set.of(NetworkTestPods.address(space, "a")),
        200,
        Set.of(NetworkTestPods.address(space, "b")));
  }

  private static Set<String> addresses(TestNamespace space) {
    return Set.of(NetworkTestPods.address(space, "a"), NetworkTestPods.address(space, "b"));
  }

  private static void idle(TestNamespace space, String name, String port) {
    space.create(
        Pod.class,
        """
        metadata: {name: %s, labels: {app: web}}
        spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: '%s', ports: [%s]}]}
        """
            .formatted(name, WorkloadFixtures.IDLE, port));
  }

  private static void awaitSlices(
      TestNamespace space, String service, Map<Integer, Set<String>> wanted) {
    WorkloadFixtures.awaitAll(
        space,
        EndpointSlice.class,
        "kubernetes.io/service-name=" + service,
        "had " + wanted,
        slices -> !slices.isEmpty() && inSlices(slices).equals(wanted));
  }

  private static Map<Integer, Set<String>> inSlices(List<EndpointSlice> slices) {
    Map<Integer, Set<String>> found = new TreeMap<>();
    for (EndpointSlice slice : slices) {
      slice.getEndpoints().stream()
          .flatMap(endpoint -> endpoint.getAddresses().stream())
          .forEach(
              address -> slice.getPorts().forEach(port -> add(found, port.getPort(), address)));
    }
    return found;
  }

  private static void awaitEndpoints(
      TestNamespace space, String service, Map<Integer, Set<String>> wanted) {
    space.await(
        Endpoints.class,
        service,
        "had " + wanted,
        endpoints -> inSubsets(endpoints.getSubsets()).equals(wanted));
  }

  private static Map<Integer, Set<String>> inSubsets(List<EndpointSubset> subsets) {
    Map<Integer, Set<String>> found = new TreeMap<>();
    for (EndpointSubset subset : subsets) {
      for (EndpointAddress address : subset.getAddresses()) {
        for (EndpointPort port : subset.getPorts()) {
          add(found, port.getPort(), address.getIp());
        }
      }
    }
    return found;
  }

  private static void add(Map<Integer, Set<String>> found, int port, String address) {
    found.computeIfAbsent(port, _ -> new TreeSet<>()).add(address);
  }
}
