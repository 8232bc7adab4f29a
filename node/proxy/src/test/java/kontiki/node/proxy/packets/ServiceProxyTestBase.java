package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.LoadBalancerInfo;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.node.proxy.rules.ServiceProxyModeBackend;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/**
 * The test network, proxy and sample Services of {@link ServiceProxyContract}, for one mode and IP
 * family.
 */
abstract class ServiceProxyTestBase {

  static final ServiceEndpoint A = new ServiceEndpoint("10.244.1.2", 8080, true, true, true, false);
  static final ServiceEndpoint B = new ServiceEndpoint("10.244.1.3", 8080, true, true, true, false);
  static final ServiceEndpoint REMOTE =
      new ServiceEndpoint(NetworkLab.REMOTE_POD, 8080, false, true, true, false);
  static final String SERVICE = "10.96.0.80";

  static final ClusterCidrs RANGES =
      new ClusterCidrs("10.244.0.0/16", "10.96.0.0/16", "10.96.0.10");

  static final ClusterCidrs IPV6_CIDRS =
      new ClusterCidrs("fd00:10:244::/56", "fd00:10:96::/112", "fd00:10:96::10");
  static final List<ClusterCidrs> DUAL_STACK = List.of(RANGES, IPV6_CIDRS);

  /** A client retransmits its SYN after one, three and seven seconds. */
  static final int LONG_TIMEOUT_MILLIS = 15_000;

  static NetworkLab lab;
  final ProxyMode mode;
  ServiceProxyModeBackend proxy;

  ServiceProxyTestBase(ProxyMode mode) {
    this.mode = mode;
  }

  /** Returns the IP family that clients use. */
  IpFamily family() {
    return IpFamily.IPV4;
  }

  @BeforeAll
  static void build() throws Exception {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    lab = new NetworkLab();
    for (IpFamily family : NetworkNamespaceCommandRunner.families()) {
      UnaryOperator<String> ip = address -> NetworkLab.inFamily(family, address);
      lab.serveTcp(lab.podA, "a", ip.apply(A.address()), 8080);
      lab.serveTcp(lab.podB, "b", ip.apply(B.address()), 8080);
      lab.serveTcp(lab.outside, "remote", ip.apply(NetworkLab.REMOTE_POD), 8080);
      lab.serveTcp(lab.outside, "outside", ip.apply(NetworkLab.OUTSIDE_ADDRESS), 6443);
      lab.serveTcp(lab.node, "node", ip.apply(NetworkLab.NODE_ADDRESS), 6443);
      lab.serveUdp(lab.podA, "a", ip.apply(A.address()), 8080);
      lab.serveUdp(lab.podB, "b", ip.apply(B.address()), 8080);
    }
  }

  @AfterAll
  static void tearDown() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void start() {
    assumeTrue(family() == IpFamily.IPV4 || NetworkLab.IS_DUAL_STACK, "needs IPv6");
    proxy = proxy(mode);
  }

  static NetworkNamespaceCommandRunner node() {
    return new NetworkNamespaceCommandRunner(lab.nodeCommand());
  }

  List<ClusterCidrs> cidrs() {
    return family() == IpFamily.IPV4 ? List.of(RANGES) : DUAL_STACK;
  }

  ServiceProxyModeBackend proxy(ProxyMode mode) {
    return mode.proxy(node(), cidrs(), new NetnsSelectorProvider(lab.node));
  }

  void apply(ServicePortInfo... services) throws IOException {
    proxy.apply(plans(services));
  }

  List<ServicePlan> plans(ServicePortInfo... services) {
    return Stream.of(services)
        .flatMap(service -> Stream.of(inFamily(service), service))
        .distinct()
        .map(ServicePlan::of)
        .toList();
  }

  String ip(String text) {
    return NetworkLab.inFamily(family(), text);
  }

  private List<String> ips(List<String> texts) {
    return texts.stream().map(this::ip).toList();
  }

  ServicePortInfo inFamily(ServicePortInfo service) {
    LoadBalancerInfo balancer = service.loadBalancer();
    return new ServicePortInfo(
        service.id(),
        service.protocol(),
        ips(service.clusterAddresses()),
        ips(service.externalAddresses()),
        new LoadBalancerInfo(ips(balancer.addresses()), ips(balancer.sourceRanges())),
        service.port(),
        service.nodePort(),
        new ServicePortInfo.TrafficPolicy(
            service.policy().internalLocal(),
            service.policy().externalLocal(),
            service.policy().affinitySeconds()),
        service.endpoints().stream()
            .map(one ->
                new ServiceEndpoint(ip(one.address()), one.port(), one.local(), true, true, false))
            .toList());
  }

  String tcp(String from, String address, int port) throws Exception {
    return lab.tcp(from, ip(address), port);
  }

  String tcp(String from, String address, int port, int timeoutMillis) throws Exception {
    return lab.tcp(from, ip(address), port, timeoutMillis);
  }

  /**
   * Returns the expected response for this mode. In userspace mode, pods see the node as the
   * client.
   */
  String expectedResponse(String response) {
    return mode == ProxyMode.USERSPACE ? response.split(" ")[0] : ip(response);
  }

  /** IPVS does not send packets from 127.0.0.1 off the node. */
  boolean reachesFromLoopback() {
    return mode != ProxyMode.IPVS;
  }

  String[] expectedResponse(String... responses) {
    return Stream.of(responses).map(this::expectedResponse).toArray(String[]::new);
  }

  static ServicePortInfo service(int affinitySeconds, ServiceEndpoint... endpoints) {
    return new ServicePortInfo(
        "default/web/tcp/",
        Protocol.TCP,
        List.of(SERVICE),
        List.of(),
        LoadBalancerInfo.NONE,
        80,
        30080,
        new ServicePortInfo.TrafficPolicy(false, false, affinitySeconds),
        List.of(endpoints));
  }

  static ServicePortInfo localService(ServiceEndpoint... endpoints) {
    return new ServicePortInfo(
        "default/local/tcp/",
        Protocol.TCP,
        List.of(SERVICE),
        List.of(),
        LoadBalancerInfo.NONE,
        80,
        30080,
        new ServicePortInfo.TrafficPolicy(true, true, 0),
        List.of(endpoints));
  }

  /** Returns the distinct responses to many connections. */
  Set<String> responses(String from, String address, int port) throws Exception {
    Set<String> responses = new TreeSet<>();
    for (int i = 0; i < 24; i++) {
      responses.add(expectedResponse(tcp(from, address, port)));
    }
    return responses;
  }

  void assertRefusedImmediately(String from, String address, int port) {
    // The connection times out before the first retransmission.
    assertThatThrownBy(() -> tcp(from, address, port)).isInstanceOf(ConnectException.class);
  }
}
