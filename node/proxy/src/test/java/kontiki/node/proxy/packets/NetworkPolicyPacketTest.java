package kontiki.node.proxy.packets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.node.proxy.packets.ReachabilityMatrix.ALLOWED_MILLIS;
import static kontiki.node.proxy.packets.ReachabilityMatrix.REFUSED_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.node.proxy.packets.ReachabilityMatrix.TestPod;
import kontiki.node.proxy.policy.PolicyTableBuilder;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.NftablesProxy;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServiceProxyModeBackend;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.Test;

/** Tests reachability under network policies with the kernel's nftables. */
class NetworkPolicyPacketTest extends NetworkPolicyTestBase {
  @Test
  void allowsAllWithoutPolicies() throws Exception {
    apply();
    assertReachability((from, to, port) -> true);
  }

  @Test
  void selectedPodReceivesOnlyAllowedTraffic() throws Exception {
    apply(policy("x", "{'podSelector': {}, 'policyTypes': ['Ingress']}"));
    assertReachability((from, to, port) -> !to.namespace().equals("x"));
    apply(policy("x", "{'podSelector': {}, 'policyTypes': ['Ingress', 'Egress']}"));
    assertReachability(
        (from, to, port) -> !to.namespace().equals("x") && !from.namespace().equals("x"));
    apply();
    assertReachability((from, to, port) -> true);
  }

  @Test
  void selectsPeersByNamespaceAndLabels() throws Exception {
    apply(
        policy(
            "x",
            """
            {'podSelector': {'matchLabels': {'pod': 'a'}}, 'policyTypes': ['Ingress'],
             'ingress': [{'from': [
               {'podSelector': {'matchLabels': {'pod': 'b'}}},
               {'namespaceSelector': {'matchExpressions':
                  [{'key': 'ns', 'operator': 'NotIn', 'values': ['x', 'z']}]}},
               {'namespaceSelector': {'matchLabels': {'ns': 'z'}},
                'podSelector': {'matchLabels': {'pod': 'c'}}}]}]}
            """));
    assertReachability((from, to, port) ->
        !to.is("x/a") || from.is("x/b") || from.namespace().equals("y") || from.is("z/c"));
  }

  @Test
  void matchesPortsByNumberNameAndRange() throws Exception {
    apply(
        policy(
            "x",
            """
            {'podSelector': {'matchLabels': {'pod': 'a'}}, 'policyTypes': ['Ingress'],
             'ingress': [{'ports': [{'port': 80}, {'protocol': 'SCTP', 'port': 82}]}]}
            """),
        policy(
            "y",
            """
            {'podSelector': {}, 'policyTypes': ['Ingress'],
             'ingress': [{'ports': [{'port': 'admin'}],
                          'from': [{'namespaceSelector': {'matchLabels': {'ns': 'x'}}}]}]}
            """),
        policy(
            "z",
            """
            {'podSelector': {}, 'policyTypes': ['Ingress'],
             'ingress': [{'ports': [{'port': 81, 'endPort': 90}, {'protocol': 'UDP'}]}]}
            """));
    assertReachability((from, to, port) ->
        switch (to.namespace()) {
          case "x" ->
              !to.name().equals("a")
                  || port.isTcp(80)
                  || port.equals(new ReachabilityMatrix.Port(Protocol.SCTP, 82));
          case "y" -> from.namespace().equals("x") && port.isTcp(81);
          default -> port.isTcp(81) || port.isTcp(82) || port.protocol() == Protocol.UDP;
        });
  }

  @Test
  void policiesAreAdditiveAndBothSidesMustAllow() throws Exception {
    apply(
        policy(
            "x",
            """
            {'podSelector': {'matchLabels': {'pod': 'a'}}, 'policyTypes': ['Egress'],
             'egress': [{'to': [{'namespaceSelector': {'matchLabels': {'ns': 'y'}}}],
                         'ports': [{'port': 'web'}]}]}
            """),
        policy(
            "x",
            """
            {'podSelector': {'matchLabels': {'pod': 'a'}}, 'policyTypes': ['Egress'],
             'egress': [{'to': [{'podSelector': {'matchLabels': {'pod': 'b'}}}]}]}
            """),
        policy("y", "{'podSelector': {'matchLabels': {'pod': 'c'}}, 'policyTypes': ['Ingress']}"));
    assertReachability((from, to, port) ->
        !to.is("y/c")
            && (!from.is("x/a") || to.is("x/b") || to.namespace().equals("y") && port.isTcp(80)));
  }

  @Test
  void honorsIpBlockExceptions() throws Exception {
    String but = member("z/a").address() + "/32";
    String many =
        IntStream.range(0, 60)
            .mapToObj(i -> "10." + i + ".0.0/20', '")
            .collect(Collectors.joining());
    apply(
        policy(
            "x",
            """
            {'podSelector': {}, 'policyTypes': ['Ingress'],
             'ingress': [{'from': [{'ipBlock': {'cidr': '0.0.0.0/0', 'except': ['%s']}}]}]}
            """
                .formatted(many + but)),
        policy(
            "y",
            """
            {'podSelector': {}, 'policyTypes': ['Egress'],
             'egress': [{'to': [{'ipBlock': {'cidr': '%s'}}]}]}
            """
                .formatted(but)));
    assertReachability((from, to, port) ->
        from.namespace().equals("y")
            ? to.is("z/a")
            : !from.is("z/a") || !to.namespace().equals("x"));
  }

  @Test
  void cutsConnectionThatIsNoLongerAllowed() throws Exception {
    TestPod to = member("x/a");
    DatagramChannel open = lab.udp(member("y/a").network(), to.address(), 80);
    assertThat(NetworkLab.request(open)).startsWith("xa ");
    apply(policy("x", "{'podSelector': {}, 'policyTypes': ['Ingress']}"));
    assertThatThrownBy(() -> NetworkLab.request(open)).isInstanceOf(SocketTimeoutException.class);
    apply(policy("x", "{'podSelector': {}, 'policyTypes': ['Ingress'], 'ingress': [{}]}"));
    assertThat(NetworkLab.request(open)).startsWith("xa ");
  }

  @Test
  void blocksUnknownPodAndAllowsLocalNode() throws Exception {
    TestPod late = member("z/c");
    List<PolicyPod> known =
        pods().stream().filter(pod -> !pod.address().equals(late.address())).toList();
    apply(known, policy("x", "{'podSelector': {}, 'policyTypes': ['Ingress', 'Egress']}"));
    TestPod other = member("y/a");
    assertDropped(() -> lab.tcp(other.network(), late.address(), 80, REFUSED_MILLIS));
    assertDropped(() -> lab.tcp(late.network(), other.address(), 80, REFUSED_MILLIS));
    for (TestPod each : Stream.of(late, member("x/a")).toList()) {
      assertThat(lab.tcp(lab.node, each.address(), 80, ALLOWED_MILLIS))
          .startsWith(each.namespace() + each.name());
    }
  }

  @Test
  void resolvesNamedPortForPodsInIpBlock() throws Exception {
    String spec =
        """
        {'podSelector': {'matchLabels': {'pod': '%s'}}, 'policyTypes': ['Egress'],
         'egress': [{'to': [{'ipBlock': %s}], 'ports': [{'port': 'admin'}]}]}
        """;
    String one = member("z/a").address() + "/32";
    apply(
        policy("x", spec.formatted("a", "{'cidr': '" + one + "'}")),
        policy("x", spec.formatted("b", "{'cidr': '0.0.0.0/0', 'except': ['" + one + "']}")),
        policy("x", spec.formatted("c", "{'cidr': '::/0'}")));
    assertReachability((from, to, port) ->
        !from.namespace().equals("x") || port.isTcp(81) && from.is(to.is("z/a") ? "x/a" : "x/b"));
  }

  @Test
  void stopsServerStreamToDeniedClient() throws Exception {
    TestPod to = member("x/a");
    try (DatagramSocket server = NetnsExecutor.in(to.network(), DatagramSocket::new);
        DatagramSocket client = NetnsExecutor.in(member("y/a").network(), DatagramSocket::new)) {
      apply(policy("z", "{'podSelector': {}}"));
      DatagramPacket packet =
          new DatagramPacket(
              new byte[1], 1, new InetSocketAddress(to.address(), server.getLocalPort()));
      client.send(packet);
      server.setSoTimeout(ALLOWED_MILLIS);
      server.receive(packet);
      apply(policy("y", "{'podSelector': {}, 'policyTypes': ['Egress']}"));
      server.send(packet);
      client.setSoTimeout(REFUSED_MILLIS);
      assertDropped(() -> client.receive(packet));
    }
  }

  @Test
  void cutsOpenConnectionInBothDirections() throws Exception {
    TestPod to = member("x/a");
    apply(policy("z", "{'podSelector': {}}"));
    try (ServerSocket listener = NetnsExecutor.in(to.network(), () -> new ServerSocket(0));
        Socket client =
            NetnsExecutor.in(
                member("y/a").network(), () -> new Socket(to.address(), listener.getLocalPort()));
        Socket server = listener.accept()) {
      apply(policy("x", "{'podSelector': {}}"));
      client.getOutputStream().write(1);
      server.getOutputStream().write(1);
      for (Socket tearDown : List.of(server, client)) {
        tearDown.setSoTimeout(REFUSED_MILLIS);
        assertDropped(() -> tearDown.getInputStream().read());
      }
    }
  }

  @Test
  void allowedTrafficWorksThroughService() throws Exception {
    ServiceProxyModeBackend proxy =
        new NftablesProxy(
            new NetworkNamespaceCommandRunner(lab.nodeCommand()),
            List.of(ServiceProxyContract.RANGES));
    ServiceEndpoint pod = new ServiceEndpoint(member("x/a").address(), 81, true, true, true, false);
    proxy.apply(List.of(ServicePlan.of(ServiceProxyContract.service(0, pod))));
    apply(
        policy(
            "x",
            """
            {'podSelector': {},
             'ingress': [{'from': [{'podSelector': {}}, {'ipBlock': {'cidr': '10.200.0.1/32'}}]}],
             'egress': [{'to': [{'podSelector': {}}], 'ports': [{'port': 81}]}]}
            """));
    try {
      for (String from : List.of("x/a", "x/b")) {
        assertThat(
                lab.tcp(member(from).network(), ServiceProxyContract.SERVICE, 80, ALLOWED_MILLIS))
            .startsWith("xa ");
      }
      assertThat(lab.tcp(lab.outside, NetworkLab.NODE_ADDRESS, 30080, ALLOWED_MILLIS))
          .startsWith("xa ");
    } finally {
      proxy.remove();
    }
  }

  @Test
  void isolatedPodReachesOnlyDnsAndAllowedPortsOnItsNode() throws Exception {
    String pod = member("x/a").network();
    apply(policy("x", "{'podSelector': {}, 'policyTypes': ['Egress']}"));
    assertDropped(() -> lab.tcp(pod, NetworkLab.NODE_ADDRESS, 6443, REFUSED_MILLIS));
    assertThat(lab.tcp(pod, DNS, 53, ALLOWED_MILLIS)).startsWith("dns ");
    assertThat(lab.tcp(member("y/a").network(), NetworkLab.NODE_ADDRESS, 6443, ALLOWED_MILLIS))
        .startsWith("node ");
    apply(
        policy(
            "x",
            "{'podSelector': {}, 'egress': [{'to': [{'ipBlock': {'cidr': '10.200.0.11/32'}}]}]}"));
    assertThat(lab.tcp(pod, NetworkLab.NODE_ADDRESS, 6443, ALLOWED_MILLIS)).startsWith("node ");
  }

  /** Connects to port 80 of a pod, with the gateway's DSCP mark. */
  private static String asGateway(String from, String address, int millis) throws Exception {
    return NetnsExecutor.in(
        from,
        () -> {
          try (Socket socket = new Socket()) {
            socket.setTrafficClass(PolicyTableBuilder.GATEWAY_DSCP << 2);
            socket.connect(new InetSocketAddress(address, 80), millis);
            socket.setSoTimeout(millis);
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
          }
        });
  }

  @Test
  void treatsGatewayAlikeOnEveryNodeAndAllowsProbes() throws Exception {
    String spec = "{'podSelector': {}, 'ingress': [{'from': [%s]}]}";
    String gateway =
        "{'namespaceSelector': {'matchLabels': {'ns': 'kube-system'}}, 'podSelector':"
            + " {'matchLabels': {'app.kubernetes.io/name': 'kontiki-gateway'}}}";
    apply(
        policy("x", spec.formatted("{'podSelector': {}}")),
        policy("y", spec.formatted(gateway)),
        policy("z", spec.formatted("{'ipBlock': {'cidr': '10.200.0.11/32'}}")));
    String closed = member("x/a").address();
    String open = member("y/a").address();
    for (String node : List.of(lab.node, lab.outside)) {
      assertDropped(() -> asGateway(node, closed, REFUSED_MILLIS));
      assertThat(asGateway(node, open, ALLOWED_MILLIS)).startsWith("ya ");
    }
    assertThat(lab.tcp(lab.node, closed, 80, ALLOWED_MILLIS)).startsWith("xa ");
    assertThat(asGateway(lab.node, member("z/a").address(), ALLOWED_MILLIS)).startsWith("za ");
    assertDropped(() -> lab.tcp(lab.outside, open, 80, REFUSED_MILLIS));
    assertDropped(() -> asGateway(member("x/a").network(), open, REFUSED_MILLIS));
  }

  @Test
  void podCannotForgeGatewayMarkToAnotherNode() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/tcpdump")), "needs tcpdump");
    apply(policy("z", "{'podSelector': {}}"));
    try (PacketCapture capture = new PacketCapture(lab.outside, "eth0");
        DatagramSocket client = NetnsExecutor.in(member("x/a").network(), DatagramSocket::new)) {
      client.setTrafficClass(PolicyTableBuilder.GATEWAY_DSCP << 2);
      for (String text : List.of("first", "last")) {
        client.send(
            new DatagramPacket(
                text.getBytes(UTF_8),
                text.length(),
                new InetSocketAddress(NetworkLab.REMOTE_POD, 9)));
      }
      assertThat(capture.until("last"))
          .filteredOn(packet -> packet.has("first"))
          .first()
          .matches(packet -> packet.bytes()[1] == 0);
    }
  }

  @Test
  void broadcastDoesNotReachIsolatedPod() throws Exception {
    try (DatagramSocket server = NetnsExecutor.in(member("x/a").network(), DatagramSocket::new);
        DatagramSocket client = NetnsExecutor.in(member("y/a").network(), DatagramSocket::new)) {
      InetSocketAddress all = new InetSocketAddress("255.255.255.255", server.getLocalPort());
      DatagramPacket received = new DatagramPacket(new byte[1], 1);
      client.send(new DatagramPacket(new byte[1], 1, all));
      server.setSoTimeout(ALLOWED_MILLIS);
      server.receive(received);
      apply(policy("x", "{'podSelector': {}}"));
      client.send(new DatagramPacket(new byte[1], 1, all));
      server.setSoTimeout(REFUSED_MILLIS);
      assertDropped(() -> server.receive(received));
    }
  }

  @Test
  void podCannotSpoofSourceOutsidePodCidr() throws Exception {
    String forger = member("y/a").network();
    String address = " 10.244.2.9/32 dev eth0";
    NetworkLab.run("ip -n " + forger + " addr add" + address);
    try (DatagramSocket server = NetnsExecutor.in(member("x/a").network(), DatagramSocket::new);
        DatagramSocket client =
            NetnsExecutor.in(
                forger, () -> new DatagramSocket(new InetSocketAddress("10.244.2.9", 0)))) {
      InetSocketAddress to = new InetSocketAddress(member("x/a").address(), server.getLocalPort());
      DatagramPacket received = new DatagramPacket(new byte[1], 1);
      client.send(new DatagramPacket(new byte[1], 1, to));
      server.setSoTimeout(ALLOWED_MILLIS);
      server.receive(received);
      apply(policy("y", "{'podSelector': {}, 'policyTypes': ['Egress']}"));
      client.send(new DatagramPacket(new byte[1], 1, to));
      server.setSoTimeout(REFUSED_MILLIS);
      assertDropped(() -> server.receive(received));
    } finally {
      NetworkLab.run("ip -n " + forger + " addr del" + address);
    }
  }
}
