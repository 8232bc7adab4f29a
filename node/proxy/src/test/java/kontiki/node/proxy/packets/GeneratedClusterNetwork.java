package kontiki.node.proxy.packets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.NodeNetworkConflictResolver;
import kontiki.node.proxy.PerServiceCache;
import kontiki.node.proxy.ServicePlanner;
import kontiki.node.proxy.dns.ClusterDnsServer;
import kontiki.node.proxy.dns.ClusterDnsZone;
import kontiki.node.proxy.dns.DnsName;
import kontiki.node.proxy.dns.ServiceDnsInfo;
import kontiki.node.proxy.dns.ServiceDnsTranslator;
import kontiki.node.proxy.packets.GeneratedCluster.TestPod;
import kontiki.node.proxy.policy.PolicyEnforcementScope;
import kontiki.node.proxy.policy.PolicyNode;
import kontiki.node.proxy.policy.PolicyPlanner;
import kontiki.node.proxy.policy.PolicyTableBuilder;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.ServiceNftTableBuilder;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;

/**
 * The network namespaces of a {@link GeneratedCluster} and of an external host, with the proxy's
 * rules and DNS servers. No route leaves them.
 */
final class GeneratedClusterNetwork extends EchoServers {
  /** Among the responses, this stands for a connection that was refused or dropped. */
  static final String FAILED = "failed";

  /** The chance that these miss one of three endpoints is 4 in 100 million. */
  private static final int CONNECTIONS = 45;

  private static final List<ClusterCidrs> CIDRS =
      List.of(new ClusterCidrs("10.244.0.0/16", "10.96.0.0/16", GeneratedCluster.DNS_ADDRESS));

  private final List<String> namespaces = new ArrayList<>();
  private final List<ClusterDnsServer> dnsServers = new ArrayList<>();
  private final List<String> dnsHosts = List.of("host1", "host2", GeneratedCluster.DNS_POD.name());

  private static String namespace(String host) {
    return "kg" + ProcessHandle.current().pid() % 100_000 + host;
  }

  private static void ip(String host, String... commands) throws IOException {
    for (String command : commands) {
      NetworkLab.run("ip -n " + namespace(host) + " " + command);
    }
  }

  private static NetworkNamespaceCommandRunner runner(String host) {
    return new NetworkNamespaceCommandRunner(NetworkLab.command(namespace(host)));
  }

  void build() throws Exception {
    addHost("outside");
    addBridge("outside", NetworkLab.OUTSIDE_ADDRESS);
    for (int node = 1; node <= 2; node++) {
      String host = "host" + node;
      attach(host, GeneratedCluster.nodeAddress(node), "outside", NetworkLab.OUTSIDE_ADDRESS);
      addBridge(host, "10.244." + node + ".1");
      ip(
          host,
          "route add 10.244.%d.0/24 via %s"
              .formatted(3 - node, GeneratedCluster.nodeAddress(3 - node)));
      runner(host)
          .run(
              "sysctl",
              "-qw",
              "net.ipv4.ip_forward=1",
              "net.bridge.bridge-nf-call-iptables=1",
              "net.ipv4.conf.all.send_redirects=0",
              "net.ipv4.conf.eth0.send_redirects=0");
    }
    for (TestPod pod : GeneratedCluster.PODS) {
      attach(pod.name(), pod.address(), "host" + pod.node(), "10.244." + pod.node() + ".1");
      ip("host" + pod.node(), "link set v" + pod.name() + " type bridge_slave hairpin on");
      for (int port : List.of(8080, 9090)) {
        serveTcp(namespace(pod.name()), pod.name(), pod.address(), port);
        serveUdp(namespace(pod.name()), pod.name(), pod.address(), port);
      }
    }
    for (String host : dnsHosts) {
      String address =
          host.startsWith("host")
              ? GeneratedCluster.DNS_ADDRESS
              : GeneratedCluster.DNS_POD.address();
      dnsServers.add(
          new ClusterDnsServer(
              new ClusterDnsZone.Config(
                  DnsName.of("cluster.local"), InetAddress.ofLiteral(address), List.of()),
              List::of,
              runner(host).command("ip")));
    }
  }

  private void addHost(String host) throws IOException {
    NetworkLab.addNamespace(namespace(host));
    namespaces.add(namespace(host));
    runner(host).run("sysctl", "-qw", "net.ipv4.ip_forward=0");
  }

  private static void addBridge(String host, String address) throws IOException {
    ip(
        host,
        "link add cni0 type bridge",
        "addr add " + address + "/24 dev cni0",
        "link set cni0 up");
  }

  private void attach(String host, String address, String parent, String router)
      throws IOException {
    addHost(host);
    ip(
        parent,
        "link add v%s type veth peer name eth0 netns %s".formatted(host, namespace(host)),
        "link set v" + host + " master cni0 up");
    ip(
        host,
        "addr add " + address + "/24 dev eth0",
        "link set eth0 up",
        "route add default via " + router);
  }

  void applyServices(GeneratedCluster cluster) throws Exception {
    List<Service> services = cluster.list(Service.class);
    List<EndpointSlice> slices = cluster.list(EndpointSlice.class);
    for (int node = 1; node <= 2; node++) {
      ServicePlanner planner = new ServicePlanner("n" + node, CIDRS);
      planner.setZone("z" + node);
      new NftablesTable(
              runner("host" + node).command("nft"), NftFamily.IP, ServiceNftTableBuilder.TABLE)
          .apply(
              ServiceNftTableBuilder.of(
                  planner.plans(services, slices, cluster.list(Node.class)).result(),
                  CIDRS.getFirst()));
    }
    List<ServiceDnsInfo> records =
        new PerServiceCache<>(ServiceDnsTranslator::translate)
            .of(services, slices).stream().flatMap(one -> one.result().stream()).toList();
    for (int i = 0; i < dnsHosts.size(); i++) {
      ClusterDnsServer server = dnsServers.get(i);
      NetnsExecutor.in(
          namespace(dnsHosts.get(i)),
          () -> {
            server.apply(records);
            return server;
          });
    }
  }

  /** Applies the policies in these directions only. */
  void applyPolicies(GeneratedCluster cluster, List<String> policyTypes) throws IOException {
    List<NetworkPolicy> policies =
        cluster.list(NetworkPolicy.class).stream()
            .filter(policy -> !Collections.disjoint(policy.getSpec().getPolicyTypes(), policyTypes))
            .toList();
    policies.forEach(policy ->
        policy
            .getSpec()
            .setPolicyTypes(
                policy.getSpec().getPolicyTypes().stream().filter(policyTypes::contains).toList()));
    PolicyPeerIndex peers =
        new PolicyPeerIndex(
            IpFamily.IPV4,
            cluster.list(Pod.class).stream()
                .flatMap(pod -> PolicyPod.of(pod, IpFamily.IPV4).stream())
                .toList(),
            cluster.list(Namespace.class).stream()
                .collect(
                    Collectors.toMap(one -> one.getMetadata().getName(), LabelSelectors::labels)),
            new NodeNetworkConflictResolver("n1", CIDRS)
                .accept(cluster.list(Node.class), List.of())
                .result());
    for (int node = 1; node <= 2; node++) {
      PolicyNode own =
          new PolicyNode(
              "n" + node,
              "10.244." + node + ".0/24",
              GeneratedCluster.DNS_ADDRESS,
              PolicyTableBuilder.FilterHook.FORWARD,
              PolicyEnforcementScope.POD_CIDR);
      assertThat(
              new PolicyPlanner()
                  .apply(
                      policies,
                      peers,
                      own,
                      new NftablesTable(
                          runner("host" + node).command("nft"),
                          NftFamily.IP,
                          PolicyTableBuilder.TABLE)))
          .isEmpty();
      runner("host" + node).run("conntrack", "-F");
    }
  }

  /** Routes an address from the external host to a node. */
  void route(String address, int node) throws IOException {
    ip("outside", "route replace " + address + " via " + GeneratedCluster.nodeAddress(node));
  }

  /** Resolves a name with a pod's search list, and returns its addresses. */
  List<String> resolve(
      String host, String podNamespace, String name, int timeoutSeconds, Path directory)
      throws IOException {
    Path settings =
        Files.writeString(
            directory.resolve("resolv.conf"),
            """
            search %s.svc.cluster.local svc.cluster.local cluster.local
            nameserver %s
            options ndots:5 attempts:1 timeout:%d
            """
                .formatted(podNamespace, GeneratedCluster.DNS_ADDRESS, timeoutSeconds));
    return CommandRunner.tryRun(
            "",
            NetworkLab.command(
                namespace(host),
                "unshare",
                "--mount",
                "--",
                "sh",
                "-c",
                "mount --bind \"$0\" /etc/resolv.conf && getent -s dns ahostsv4 \"$1\"",
                settings.toString(),
                name))
        .output()
        .lines()
        .map(line -> line.split(" ")[0])
        .distinct()
        .toList();
  }

  /** Opens many connections at once, and returns the pods that respond, and {@link #FAILED}. */
  Set<String> connect(
      String host, Protocol protocol, InetSocketAddress target, int dscp, int timeoutMillis)
      throws Exception {
    return NetnsExecutor.in(
        namespace(host),
        () -> {
          List<SelectableChannel> channels = new ArrayList<>();
          List<String> responses = new ArrayList<>();
          try (Selector selector = Selector.open()) {
            for (int i = 0; i < CONNECTIONS; i++) {
              SelectableChannel channel =
                  protocol == Protocol.TCP
                      ? SocketChannel.open(StandardProtocolFamily.INET)
                      : DatagramChannel.open(StandardProtocolFamily.INET);
              channels.add(channel);
              ((NetworkChannel) channel).setOption(StandardSocketOptions.IP_TOS, dscp << 2);
              start(channel.configureBlocking(false), target, selector, responses);
            }
            boolean isActive = true;
            while (isActive && responses.size() < CONNECTIONS) {
              isActive = selector.select(key -> advance(key, responses), timeoutMillis) > 0;
            }
          } finally {
            for (SelectableChannel channel : channels) {
              channel.close();
            }
          }
          if (responses.size() < CONNECTIONS) {
            responses.add(FAILED);
          }
          return Set.copyOf(responses);
        });
  }

  private static void start(
      SelectableChannel channel,
      InetSocketAddress target,
      Selector selector,
      List<String> responses) {
    try {
      if (channel instanceof DatagramChannel udp) {
        udp.connect(target).write(ByteBuffer.allocate(1));
      }
      channel.register(
          selector,
          channel instanceof SocketChannel tcp && !tcp.connect(target)
              ? SelectionKey.OP_CONNECT
              : SelectionKey.OP_READ);
    } catch (IOException rejected) {
      // A node's own rules make the call fail at once.
      responses.add(FAILED);
    }
  }

  private static void advance(SelectionKey key, List<String> responses) {
    try {
      if (key.isConnectable()) {
        ((SocketChannel) key.channel()).finishConnect();
        key.interestOps(SelectionKey.OP_READ);
        return;
      }
      ByteBuffer buffer = ByteBuffer.allocate(64);
      ((ByteChannel) key.channel()).read(buffer);
      responses.add(UTF_8.decode(buffer.flip()).toString().split(" ")[0]);
    } catch (IOException refused) {
      responses.add(FAILED);
    }
    key.cancel();
  }

  @Override
  public void close() throws IOException {
    super.close();
    for (ClusterDnsServer server : dnsServers) {
      server.close();
    }
    for (String name : namespaces) {
      NetworkLab.run("ip netns del " + name);
    }
  }
}
