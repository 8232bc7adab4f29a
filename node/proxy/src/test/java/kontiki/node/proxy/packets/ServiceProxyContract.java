package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.ConntrackCleanupPlanner;
import kontiki.node.proxy.rules.LoadBalancerInfo;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The tests that every proxy mode must pass. They send real packets to Services through the
 * kernel's rules, in network namespaces. The tests are written with IPv4 addresses. For IPv6, the
 * proxy gets each Service in both families, and clients use the IPv6 counterparts.
 */
abstract class ServiceProxyContract extends ServiceProxyTestBase {
  ServiceProxyContract(ProxyMode mode) {
    super(mode);
  }

  @Test
  void clusterIpReachesEveryEndpointAndPreservesPodIp() throws Exception {
    apply(service(0, A, REMOTE));
    assertThat(responses(lab.podB, SERVICE, 80))
        .containsExactly(expectedResponse("a 10.244.1.3", "remote 10.244.1.3"));
  }

  @Test
  void endpointReachesItselfThroughService() throws Exception {
    apply(service(0, A, B));
    assertThat(responses(lab.podA, SERVICE, 80))
        .containsExactly(expectedResponse("a 10.244.1.1", "b 10.244.1.2"));
  }

  @Test
  void nodeReachesClusterIp() throws Exception {
    apply(service(0, A, B, REMOTE));
    assertThat(responses(lab.node, SERVICE, 80))
        .containsExactly(expectedResponse("a 10.244.1.1", "b 10.244.1.1", "remote 10.200.0.11"));
  }

  @Test
  void nodePortWorksOnEveryNodeAddress() throws Exception {
    apply(service(0, A, B));
    assertThat(responses(lab.outside, NetworkLab.NODE_ADDRESS, 30080))
        .containsExactly(expectedResponse("a 10.244.1.1", "b 10.244.1.1"));
    if (reachesFromLoopback()) {
      assertThat(responses(lab.node, "127.0.0.1", 30080))
          .containsExactly(expectedResponse("a 10.244.1.1", "b 10.244.1.1"));
    }
    assertThat(responses(lab.node, NetworkLab.NODE_ADDRESS, 30080)).hasSize(2);
    assertThat(responses(lab.podA, NetworkLab.NODE_ADDRESS, 30080)).hasSize(2);
    if (family() == IpFamily.IPV6) {
      assertRefusedImmediately(lab.node, "::1", 30080);
    }
  }

  /** The kubernetes Service has such an endpoint on a control plane node. */
  @Test
  void reachesEndpointInHostNetwork() throws Exception {
    apply(service(0, new ServiceEndpoint(NetworkLab.NODE_ADDRESS, 6443, true, true, true, false)));
    assertThat(tcp(lab.podA, SERVICE, 80)).startsWith("node ");
    assertThat(tcp(lab.node, SERVICE, 80)).startsWith("node ");
    assertThat(tcp(lab.outside, NetworkLab.NODE_ADDRESS, 30080)).startsWith("node ");
  }

  @Test
  void worksInSingleStackCluster() throws Exception {
    apply(service(0, B));
    assertThat(lab.tcp(lab.podA, SERVICE, 80)).startsWith("b ");
    mode.proxy(node(), List.of(cidrs().getLast()), new NetnsSelectorProvider(lab.node))
        .apply(List.of(ServicePlan.of(inFamily(service(0, A)))));
    assertThat(tcp(lab.podB, SERVICE, 80)).startsWith("a ");
    if (family() == IpFamily.IPV6) {
      assertThatThrownBy(() -> lab.tcp(lab.outside, NetworkLab.NODE_ADDRESS, 30080))
          .as("the IPv4 rules are removed")
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void forwardsFragmentedDatagram() throws Exception {
    apply(dns(A));
    DatagramChannel client = lab.udp(lab.podB, ip("10.96.0.10"), 53);
    assertThat(NetworkLab.request(client, 4000)).startsWith("a ");
  }

  @Test
  void rejectsUnallocatedClusterIp() throws Exception {
    apply(service(0, A));
    assertRefusedImmediately(lab.podA, "10.96.0.99", 80);
    assertRefusedImmediately(lab.node, "10.96.0.99", 80);
    assertRefusedImmediately(lab.podA, SERVICE, 81);
    DatagramChannel client = lab.udp(lab.podA, ip("10.96.0.99"), 53);
    assertThatThrownBy(() -> NetworkLab.request(client))
        .isInstanceOf(PortUnreachableException.class);
  }

  @Test
  void rejectsServiceWithoutEndpoints() throws Exception {
    apply(service(0));
    assertRefusedImmediately(lab.podA, SERVICE, 80);
    assertRefusedImmediately(lab.node, SERVICE, 80);
    assertRefusedImmediately(lab.outside, NetworkLab.NODE_ADDRESS, 30080);
  }

  @Test
  void localPolicyUsesLocalEndpointsAndPreservesClientIp() throws Exception {
    apply(localService(A, REMOTE));
    assertThat(responses(lab.outside, NetworkLab.NODE_ADDRESS, 30080))
        .containsExactly(expectedResponse("a 10.200.0.1"));
    assertThat(responses(lab.podB, SERVICE, 80)).containsExactly(expectedResponse("a 10.244.1.3"));
    assertThat(responses(lab.podB, NetworkLab.NODE_ADDRESS, 30080))
        .as("traffic from pods is internal and may use any endpoint")
        .containsExactly(expectedResponse("a 10.244.1.3", "remote 10.244.1.3"));
    if (reachesFromLoopback()) {
      assertThat(responses(lab.node, "127.0.0.1", 30080)).hasSize(2);
    }
  }

  @Test
  void localPolicyDropsWithoutLocalEndpoint() throws Exception {
    apply(localService(REMOTE));
    assertThatThrownBy(() -> tcp(lab.outside, NetworkLab.NODE_ADDRESS, 30080))
        .isInstanceOf(SocketTimeoutException.class);
    assertThatThrownBy(() -> tcp(lab.podA, SERVICE, 80)).isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void sessionAffinitySurvivesChangesToOtherServices() throws Exception {
    ServicePortInfo sticky = service(60, A, REMOTE);
    apply(sticky);
    List<String> responses = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      responses.add(tcp(lab.podB, SERVICE, 80));
      ServicePortInfo other =
          new ServicePortInfo(
              "default/other/tcp/",
              Protocol.TCP,
              List.of("10.96.0.90"),
              List.of(),
              LoadBalancerInfo.NONE,
              80,
              0,
              new ServicePortInfo.TrafficPolicy(false, false, 0),
              List.of(i % 2 == 0 ? A : B));
      apply(sticky, other);
    }
    assertThat(Set.copyOf(responses)).hasSize(1);
  }

  @Test
  void udpSwitchesEndpointAfterConntrackCleanup() throws Exception {
    ServicePortInfo before = dns(A);
    ServicePortInfo after = dns(B);
    apply(before);
    DatagramChannel client = lab.udp(lab.podB, ip("10.96.0.10"), 53);
    assertThat(expectedResponse(NetworkLab.request(client)))
        .isEqualTo(expectedResponse("a 10.244.1.3"));
    applyAndClearConntrack(before, after);
    assertThat(NetworkLab.request(client)).startsWith("b ");
  }

  /** Applies the Service, and deletes the conntrack entries of its previous version. */
  private void applyAndClearConntrack(ServicePortInfo before, ServicePortInfo after)
      throws IOException {
    apply(after);
    for (List<String> call :
        ConntrackCleanupPlanner.between(List.of(inFamily(before)), List.of(inFamily(after)))) {
      List<String> command = new ArrayList<>(lab.nodeCommand("conntrack"));
      command.addAll(call);
      CommandRunner.tryRun("", command);
    }
  }

  /**
   * Simulates a client that connects just after a pod has terminated, so that its packets are lost.
   */
  @Test
  void pendingConnectionMovesToNextEndpoint() throws Exception {
    assumeTrue(mode != ProxyMode.USERSPACE, "there this process connects, and gives up by itself");
    ServiceEndpoint gone = new ServiceEndpoint("10.244.1.99", 8080, true, true, true, false);
    // The node still has a neighbor entry for the pod.
    NetworkLab.run(
        "ip -n " + lab.node + ip(" neigh replace 10.244.1.99 lladdr 02:00:00:00:00:99 dev cni0"));
    ServicePortInfo before = service(0, gone);
    apply(before);
    FutureTask<String> response =
        new FutureTask<>(() -> tcp(lab.podA, SERVICE, 80, LONG_TIMEOUT_MILLIS));
    Thread.ofPlatform().daemon().start(response);
    List<String> unanswered =
        lab.nodeCommand("conntrack", "-L", "-p", "tcp", "--dst-nat", ip(gone.address()));
    while (!CommandRunner.tryRun("", unanswered).output().contains("SYN_SENT")) {
      assertThat(response.isDone()).as("the connection is still pending").isFalse();
    }
    applyAndClearConntrack(before, service(0, B));
    assertThat(response.get()).startsWith("b ");
  }

  static ServicePortInfo dns(ServiceEndpoint endpoint) {
    return new ServicePortInfo(
        "kube-system/dns/udp/",
        Protocol.UDP,
        List.of("10.96.0.10"),
        List.of(),
        LoadBalancerInfo.NONE,
        53,
        0,
        new ServicePortInfo.TrafficPolicy(false, false, 0),
        List.of(endpoint));
  }

  /** CVE-2020-8558: node ports on 127.0.0.1 need route_localnet, which must not open loopback. */
  @Test
  void neighborCannotReachNodeLoopback() throws Exception {
    NetworkNamespaceCommandRunner neighbor =
        new NetworkNamespaceCommandRunner(NetworkLab.command(lab.outside));
    neighbor.run("sysctl", "-qw", "net.ipv4.conf.all.route_localnet=1");
    neighbor.run(
        "ip", "route", "replace", "127.0.0.9", "via", NetworkLab.NODE_ADDRESS, "table", "local");
    lab.serveTcp(lab.node, "private", "127.0.0.9", 7000);
    proxy.remove();
    assertThat(tcp(lab.outside, "127.0.0.9", 7000)).startsWith("private ");
    apply();
    assertThatThrownBy(() -> tcp(lab.outside, "127.0.0.9", 7000, ReachabilityMatrix.REFUSED_MILLIS))
        .isInstanceOf(SocketTimeoutException.class);
  }

  /** The CNI plugin portmap redirects a host port on loopback, wherever the packet comes from. */
  @Test
  void neighborCannotReachHostPortOnLoopback() throws Exception {
    var neighbor = new NetworkNamespaceCommandRunner(NetworkLab.command(lab.outside));
    neighbor.run("sysctl", "-qw", "net.ipv4.conf.all.route_localnet=1");
    neighbor.run(
        "ip", "route", "replace", "127.0.0.8", "via", NetworkLab.NODE_ADDRESS, "table", "local");
    node()
        .run(
            "nft",
            "table ip hostport { chain a { type nat hook prerouting priority -100;"
                + " ip daddr 127.0.0.8 tcp dport 7001 dnat to 10.244.1.2:8080; }; }");
    try {
      proxy.remove();
      assertThat(tcp(lab.outside, "127.0.0.8", 7001)).startsWith("a ");
      apply();
      assertThatThrownBy(
              () -> tcp(lab.outside, "127.0.0.8", 7001, ReachabilityMatrix.REFUSED_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
    } finally {
      node().run("nft", "delete table ip hostport");
    }
  }

  @Test
  void validRulesPassCheck() throws Exception {
    assertThat(proxy.check(plans(service(60, A, REMOTE)))).isEmpty();
  }

  @Test
  void masqueradesTrafficLeavingCluster() throws Exception {
    apply();
    assertThat(tcp(lab.podA, NetworkLab.OUTSIDE_ADDRESS, 6443))
        .isEqualTo(ip("outside 10.200.0.11"));
    assertThat(tcp(lab.podA, NetworkLab.REMOTE_POD, 8080)).isEqualTo(ip("remote 10.244.1.2"));
  }

  @Test
  void leavesMasqueradingToAnotherPlugin() throws Exception {
    apply(service(0, A));
    proxy.masqueradeEgress(false);
    apply(service(0, A));
    assertThat(tcp(lab.podA, NetworkLab.OUTSIDE_ADDRESS, 6443)).isEqualTo(ip("outside 10.244.1.2"));
    assertThat(tcp(lab.podB, SERVICE, 80)).startsWith("a ");
    proxy.masqueradeEgress(true);
    masqueradesTrafficLeavingCluster();
  }

  @Test
  void enforcesLoadBalancerSourceRanges() throws Exception {
    ServicePortInfo service =
        new ServicePortInfo(
            "default/lb/tcp/",
            Protocol.TCP,
            List.of(SERVICE),
            List.of("10.96.0.78"),
            new LoadBalancerInfo(List.of("10.96.0.77"), List.of("10.244.1.2/32")),
            80,
            0,
            new ServicePortInfo.TrafficPolicy(false, false, 0),
            List.of(B));
    apply(service);
    assertThat(tcp(lab.podA, "10.96.0.77", 80)).startsWith("b ");
    assertThat(tcp(lab.podB, "10.96.0.78", 80)).as("externalIPs").startsWith("b ");
    assertThatThrownBy(() -> tcp(lab.podB, "10.96.0.77", 80))
        .isInstanceOf(SocketTimeoutException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "west, '', east, '', remote",
    "east, n1, east, n2, a",
    "west, n3, east, n2, remote",
    "west, '', north, '', a remote",
    "'', '', east, '', a remote"
  })
  void appliesHintsOnlyIfCompleteAndMatching(
      String zone, String node, String remoteZone, String remoteNode, String reached)
      throws Exception {
    proxy.apply(
        TopologyHintFixtures.plans(
            TopologyHintFixtures.endpoint(ip(A.address()), zone, node),
            TopologyHintFixtures.endpoint(ip(REMOTE.address()), remoteZone, remoteNode)));
    assertThat(responses(lab.podB, SERVICE, 80))
        .map(response -> response.split(" ")[0])
        .containsExactly(reached.split(" "));
    assertThat(tcp(lab.outside, NetworkLab.NODE_ADDRESS, 30080))
        .as("Local takes precedence")
        .startsWith("a ");
  }
}
