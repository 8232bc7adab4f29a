package kontiki.node.host.cluster;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/** The default CIDRs, addresses, interface names and ports of a cluster. */
public final class ClusterNetworkDefaults {

  public static final String POD_CIDR = "10.244.0.0/16";
  public static final String SERVICE_CIDR = "10.96.0.0/16";
  public static final String DNS = "10.96.0.10";

  /** The IPv6 defaults. */
  private static final String POD_CIDR_V6 = "fd00:10:244::/56";

  private static final String SERVICE_CIDR_V6 = "fd00:10:96::/112";

  public static final String DOMAIN = "cluster.local";

  /** The host's address on the bridge that connects the nodes. */
  public static final String HOST_IP = "10.200.0.1";

  /** The prefix of IPv6 addresses on that bridge: fd00:10:200::11 corresponds to 10.200.0.11. */
  private static final String BRIDGE_PREFIX_V6 = "fd00:10:200::";

  public static final int API_PORT = 6443;
  public static final int KUBELET_PORT = 10250;

  /** The proxy's health port, the same as kube-proxy's. */
  public static final int PROXY_PORT = 10256;

  /** The port on which the host serves the nodes' DNS queries; port 53 is redirected to it. */
  public static final int DNS_FORWARDER_PORT = 10053;

  public static final int GATEWAY_PORT = 10254;

  /** The ports on which a gateway accepts clients. */
  public static final int HTTP_PORT = 80;

  public static final int HTTPS_PORT = 443;

  public static final int CONTROLLERS_PORT = 10257;
  public static final int SCHEDULER_PORT = 10259;
  public static final String BRIDGE_NAMESPACE = "kfab";
  public static final String BRIDGE = "kbr0";
  public static final String HOST_LINK = "khost0";

  /** Limited by the addresses from 10.200.0.11 up, and by the resources of a small host. */
  public static final int MAX_NODES = 50;

  private static final int FIRST_ETCD_PORT = 2379;

  private ClusterNetworkDefaults() {}

  /** Returns the name of a node and of its network namespace. Nodes are numbered from 1. */
  public static String nodeName(int number) {
    return "kn" + number;
  }

  /** Returns the host's bridge address in an IP family. */
  public static String hostIp(IpFamily family) {
    return inFamily(family, HOST_IP);
  }

  static String podCidr(IpFamily family) {
    return family == IpFamily.IPV4 ? POD_CIDR : POD_CIDR_V6;
  }

  static String serviceCidr(IpFamily family) {
    return family == IpFamily.IPV4 ? SERVICE_CIDR : SERVICE_CIDR_V6;
  }

  /** Returns the CIDR that the host and the nodes share. */
  public static String nodeCidr(IpFamily family) {
    return family == IpFamily.IPV4 ? "10.200.0.0/24" : BRIDGE_PREFIX_V6 + "/64";
  }

  public static String nodeAddress(int number) {
    return "10.200.0." + (10 + number);
  }

  /** Converts a bridge address to the corresponding address in an IP family. */
  public static String inFamily(IpFamily family, String address) {
    String number =
        address.substring(Math.max(address.lastIndexOf('.'), address.lastIndexOf(':')) + 1);
    return family == IpFamily.IPV4 ? "10.200.0." + number : BRIDGE_PREFIX_V6 + number;
  }

  public static String memberName(int number) {
    return "m" + number;
  }

  public static int clientPort(int member) {
    return FIRST_ETCD_PORT + 2 * (member - 1);
  }

  public static int peerPort(int member) {
    return clientPort(member) + 1;
  }

  public static String clientUrl(String host, int member) {
    return "https://" + IpAddresses.withPort(host, clientPort(member));
  }

  public static String peerUrl(String host, int member) {
    return "https://" + IpAddresses.withPort(host, peerPort(member));
  }

  /** Returns the {@code --initial-cluster} of members that all run on one host. */
  public static String initialCluster(String host, int members) {
    return IntStream.rangeClosed(1, members)
        .mapToObj(member -> memberName(member) + "=" + peerUrl(host, member))
        .collect(Collectors.joining(","));
  }

  /** Returns the endpoints for {@code --etcd-servers}. */
  public static List<String> etcdEndpoints(int members) {
    return IntStream.rangeClosed(1, members).mapToObj(one -> clientUrl("127.0.0.1", one)).toList();
  }

  /** Returns all ports that a cluster needs on the host's addresses. */
  public static List<Integer> hostPorts(int members) {
    return IntStream.concat(
            IntStream.of(API_PORT, CONTROLLERS_PORT, SCHEDULER_PORT),
            IntStream.rangeClosed(1, members)
                .flatMap(member -> IntStream.of(clientPort(member), peerPort(member))))
        .boxed()
        .toList();
  }
}
