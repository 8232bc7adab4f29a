package kontiki.node.setup.spec;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.base.cli.ClusterNames;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The names, CIDRs and ports that a cluster takes on its host. Two slots that differ in both name
 * and number share none of them. A cluster keeps its slot, because its certificates and objects
 * contain these addresses.
 *
 * @param name the value of {@code up --cluster-name}; empty for the default cluster and for a host
 *     node
 * @param number 0 without a name, otherwise from 1 to {@link #MAX_NUMBER}
 */
public record ClusterSlot(String name, int number) {
  public static final ClusterSlot DEFAULT = new ClusterSlot("", 0);
  public static final int MAX_NUMBER = 9;
  public static final String HOST_LINK_PREFIX = "khost";

  private static final int PORT_STEP = 100;

  public ClusterSlot {
    if (number < 0 || number > MAX_NUMBER || name.isEmpty() != (number == 0)) {
      throw new IllegalArgumentException("the cluster '" + name + "' cannot have slot " + number);
    }
    if (number > 0) {
      ClusterNames.check(name);
    }
  }

  public boolean isNamed() {
    return number > 0;
  }

  /** Returns how messages refer to the cluster. */
  public String description() {
    return isNamed() ? "the cluster " + name : "the default cluster";
  }

  /** Returns a subcommand such as {@code down}, with the flag that selects this cluster. */
  public String subcommand(String words) {
    return isNamed() ? words + " " + ClusterNames.FLAG + " " + name : words;
  }

  /** Like {@link #subcommand}, but starts with the program's name. */
  public String command(String words) {
    return ProgramName.NAME + " " + subcommand(words);
  }

  /** Returns the name of the context, cluster and user in the administrator's kubeconfig. */
  public String context() {
    return isNamed() ? ClusterNames.context(name) : "kontiki";
  }

  /** Returns the parent cgroup of all pods on all nodes. */
  public String cgroup() {
    return isNamed() ? "kontiki-cluster-" + name : "kontiki";
  }

  /** Returns the cluster's variant of the name of an nftables table or iptables chain. */
  public String numbered(String base) {
    return isNamed() ? base + number : base;
  }

  /** Returns the host's interface to the bridge that connects the nodes. */
  public String hostLink() {
    return HOST_LINK_PREFIX + number;
  }

  public String bridgeNamespace() {
    return prefixed("kfab");
  }

  /** Returns the name of a node and of its network namespace. Nodes are numbered from 1. */
  public String nodeName(int node) {
    return prefixed("kn" + node);
  }

  private String prefixed(String base) {
    return isNamed() ? name + "-" + base : base;
  }

  String podCidr(IpFamily family) {
    int part = 244 + number;
    return family == IpFamily.IPV4 ? "10." + part + ".0.0/16" : "fd00:10:" + part + "::/56";
  }

  String serviceCidr(IpFamily family) {
    int part = 96 + number;
    return family == IpFamily.IPV4 ? "10." + part + ".0.0/16" : "fd00:10:" + part + "::/112";
  }

  /** Returns the CIDR that the host and the nodes share. */
  public String nodeCidr(IpFamily family) {
    return nodePrefix(family) + (family == IpFamily.IPV4 ? "0/24" : "/64");
  }

  /** Returns the node, pod and Service CIDRs. */
  public List<String> cidrs(IpFamily family) {
    return List.of(nodeCidr(family), podCidr(family), serviceCidr(family));
  }

  String loadBalancerPool(IpFamily family) {
    String prefix = nodePrefix(family);
    return family == IpFamily.IPV4 ? prefix + "128-" + prefix + "254" : prefix + "1:0/112";
  }

  /** Returns the host's address in the node CIDR. */
  public String hostIp(IpFamily family) {
    return nodePrefix(family) + 1;
  }

  public String nodeAddress(IpFamily family, int node) {
    return nodePrefix(family) + (10 + node);
  }

  /** Converts a node's address to an IP family: fd00:10:200::11 corresponds to 10.200.0.11. */
  public String inFamily(IpFamily family, String address) {
    return nodePrefix(family)
        + address.substring(Math.max(address.lastIndexOf('.'), address.lastIndexOf(':')) + 1);
  }

  /** Returns the text that all addresses in the node CIDR start with. */
  public String nodePrefix(IpFamily family) {
    if (family == IpFamily.IPV4) {
      return "10.200." + number + ".";
    }
    return isNamed() ? "fd00:10:200:" + number + "::" : "fd00:10:200::";
  }

  int apiServerPort() {
    return port(ClusterNetworkDefaults.API_PORT);
  }

  public int controllersPort() {
    return port(ClusterNetworkDefaults.CONTROLLERS_PORT);
  }

  public int schedulerPort() {
    return port(ClusterNetworkDefaults.SCHEDULER_PORT);
  }

  public int clientPort(int member) {
    return port(ClusterNetworkDefaults.clientPort(member));
  }

  private int peerPort(int member) {
    return port(ClusterNetworkDefaults.peerPort(member));
  }

  private int port(int standard) {
    return standard + PORT_STEP * number;
  }

  public String clientUrl(String host, int member) {
    return "https://" + IpAddresses.withPort(host, clientPort(member));
  }

  public String peerUrl(String host, int member) {
    return "https://" + IpAddresses.withPort(host, peerPort(member));
  }

  /** Returns the {@code --initial-cluster} of members that all run on one host. */
  public String initialCluster(String host, int members) {
    return IntStream.rangeClosed(1, members)
        .mapToObj(member -> ClusterNetworkDefaults.memberName(member) + "=" + peerUrl(host, member))
        .collect(Collectors.joining(","));
  }

  /** Returns the endpoints for {@code --etcd-servers}. */
  public List<String> etcdEndpoints(int members) {
    return IntStream.rangeClosed(1, members).mapToObj(one -> clientUrl("127.0.0.1", one)).toList();
  }

  /** Returns all ports that a cluster needs on the host's addresses. */
  public List<Integer> hostPorts(int members) {
    return IntStream.concat(
            IntStream.of(apiServerPort(), controllersPort(), schedulerPort()),
            IntStream.rangeClosed(1, members)
                .flatMap(member -> IntStream.of(clientPort(member), peerPort(member))))
        .boxed()
        .toList();
  }
}
