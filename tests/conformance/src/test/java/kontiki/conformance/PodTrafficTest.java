package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for pod-to-pod and node-to-pod traffic, between all pairs. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class PodTrafficTest {
  private static final int HOST_PORT = 54323;

  @Test
  @DisplayName("Networking Granular Checks: Pods should function for intra-pod communication: http")
  void podsReachPodsOverTcp(TestNamespace space) {
    Map<String, String> nodes = startServers(space);
    nodes.keySet().forEach(from -> assertTcp(space, "pod-" + from, nodes));
  }

  @Test
  @DisplayName("Networking Granular Checks: Pods should function for intra-pod communication: udp")
  void podsReachPodsOverUdp(TestNamespace space) {
    Map<String, String> nodes = startServers(space);
    nodes.keySet().forEach(from -> assertUdp(space, "pod-" + from, nodes));
  }

  @Test
  @DisplayName("Networking Granular Checks: Pods should function for node-pod communication: http")
  void nodesReachPodsOverTcp(TestNamespace space) {
    Map<String, String> nodes = startServers(space);
    nodes.keySet().forEach(node -> NetworkTestPods.hostNetworkTools(space, "host-" + node, node));
    nodes.keySet().forEach(from -> assertTcp(space, "host-" + from, nodes));
  }

  @Test
  @DisplayName("Networking Granular Checks: Pods should function for node-pod communication: udp")
  void nodesReachPodsOverUdp(TestNamespace space) {
    Map<String, String> nodes = startServers(space);
    nodes.keySet().forEach(node -> NetworkTestPods.hostNetworkTools(space, "host-" + node, node));
    nodes.keySet().forEach(from -> assertUdp(space, "host-" + from, nodes));
  }

  @Test
  @DisplayName(
      "HostPort validates that there is no conflict between pods with same hostPort but different"
          + " hostIP and protocol")
  void sharesHostPortAcrossIpsAndProtocols(TestNamespace space) {
    Map.Entry<String, String> node = NetworkTestPods.nodes(space).entrySet().iterator().next();
    String address = node.getValue();
    NetworkTestPods.hostNetworkTools(space, "asks", node.getKey());
    startAt(space, "local", node.getKey(), 8080, "hostIP: 127.0.0.1");
    startAt(space, "outside", node.getKey(), 8080, "hostIP: '%s'".formatted(address));
    startAt(
        space,
        "datagrams",
        node.getKey(),
        NetworkTestPods.UDP_PORT,
        "hostIP: '%s', protocol: UDP".formatted(address));
    space.awaitReady("asks");
    NetworkTestPods.awaitPods(space, "asks", "http://127.0.0.1:" + HOST_PORT + "/", "local");
    NetworkTestPods.awaitPods(
        space, "asks", "http://%s:%d/".formatted(address, HOST_PORT), "outside");
    space.awaitReady("datagrams");
    assertThat(NetworkTestPods.queryOverUdp(space, "asks", address, HOST_PORT))
        .isEqualTo("datagrams");
  }

  private static void startAt(
      TestNamespace space, String name, String node, int port, String more) {
    String ports = "{hostPort: %d, containerPort: %d, %s}".formatted(HOST_PORT, port, more);
    NetworkTestPods.toolsWithPort(space, name, name, NetworkTestPods.pinnedTo(node), ports);
  }

  /** Starts a server pod on each node. */
  private static Map<String, String> startServers(TestNamespace space) {
    Map<String, String> nodes = NetworkTestPods.nodes(space);
    nodes
        .keySet()
        .forEach(node ->
            NetworkTestPods.tools(space, "pod-" + node, "pod", NetworkTestPods.pinnedTo(node)));
    return nodes;
  }

  private static void assertTcp(TestNamespace space, String from, Map<String, String> nodes) {
    space.awaitReady(from);
    for (String to : nodes.keySet()) {
      String url = "http://%s:8080/".formatted(NetworkTestPods.address(space, "pod-" + to));
      NetworkTestPods.awaitPods(space, from, url, "pod-" + to);
    }
  }

  private static void assertUdp(TestNamespace space, String from, Map<String, String> nodes) {
    space.awaitReady(from);
    for (String to : nodes.keySet()) {
      String address = NetworkTestPods.address(space, "pod-" + to);
      assertThat(NetworkTestPods.queryOverUdp(space, from, address, NetworkTestPods.UDP_PORT))
          .isEqualTo("pod-" + to);
    }
  }
}
