package kontiki.node.proxy.network;

import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Sha256;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code vxlan} backend. As in flannel, learning is off: the interface has one static neighbor
 * entry and one FDB entry per node. A node's MAC address is derived from its IP, so it need not be
 * published. Not thread-safe.
 */
final class VxlanBackend implements PodNetworkBackend {
  static final String LINK = PodNetwork.LINK_PREFIX + "-vxlan";

  /** The VXLAN network identifier. It differs from flannel's, which may run on the same host. */
  private static final String VNI = "75";

  /** The port that flannel uses on Linux. */
  static final String PORT = "8472";

  /** The sizes of the UDP, VXLAN and Ethernet headers, and of the IP header in each family. */
  private static final int OVERHEAD = 8 + 8 + 14;

  private static final int HEADER_V4 = 20;
  private static final int HEADER_V6 = 40;

  private static final int MAC_BYTES = 6;

  private static final Logger LOG = LoggerFactory.getLogger(VxlanBackend.class);

  private final NetworkNamespaceCommandRunner node;
  private int mtu;

  VxlanBackend(NetworkNamespaceCommandRunner node) {
    this.node = node;
  }

  @Override
  public Optional<String> link() {
    return Optional.of(LINK);
  }

  @Override
  public int mtu() {
    return mtu;
  }

  @Override
  public SortedMap<String, String> prepare(PodNetworkPlan plan) throws IOException {
    SortedMap<String, String> routes = new TreeMap<>();
    if (plan.localPodCidrs().isEmpty()) {
      return routes;
    }
    ensureLink(plan.localAddress());
    TunnelAddresses.assign(node, LINK, plan.localPodCidrs());
    Map<String, String> neighbors = new HashMap<>();
    Map<String, String> forwarding = new HashMap<>();
    plan.peers()
        .forEach((cidr, peer) -> {
          String mac = macAddress(peer.address());
          String gateway = gateway(cidr, mac);
          neighbors.put(gateway, mac);
          forwarding.put(mac, peer.address());
          routes.put(cidr, "via " + gateway + " dev " + LINK + " onlink");
        });
    syncNeighbors(neighbors);
    syncFdb(forwarding);
    return routes;
  }

  private void ensureLink(String address) throws IOException {
    UnderlayInterface underlay = UnderlayInterface.of(node, address);
    int header = IpFamily.of(address) == IpFamily.IPV4 ? HEADER_V4 : HEADER_V6;
    mtu = underlay.mtu() - OVERHEAD - header;
    String mac = macAddress(address);
    String current = node.run("ip", "-d", "-o", "link", "show", "type", "vxlan");
    String line =
        current.lines().filter(entry -> entry.contains(" " + LINK + ": ")).findFirst().orElse("");
    boolean isUpToDate =
        IpOutputParser.after(line, "local").equals(address)
            && IpOutputParser.after(line, "dev").equals(underlay.link())
            && IpOutputParser.after(line, "link/ether").equals(mac);
    if (!isUpToDate) {
      if (!line.isEmpty()) {
        node.run("ip", "link", "del", LINK);
      }
      node.run(
          "ip",
          "link",
          "add",
          LINK,
          "address",
          mac,
          "type",
          "vxlan",
          "id",
          VNI,
          "local",
          address,
          "dev",
          underlay.link(),
          "dstport",
          PORT,
          "nolearning");
      LOG.info("VXLAN interface created: link={} port={} mtu={}", LINK, PORT, mtu);
    }
    if (!isUpToDate || !IpOutputParser.after(line, "mtu").equals(Integer.toString(mtu))) {
      node.run("ip", "link", "set", LINK, "mtu", Integer.toString(mtu), "up");
    }
  }

  private void syncNeighbors(Map<String, String> desired) throws IOException {
    Map<String, String> current = new HashMap<>();
    node.run("ip", "-o", "neigh", "show", "dev", LINK, "nud", "permanent")
        .lines()
        .forEach(
            line -> current.put(IpOutputParser.first(line), IpOutputParser.after(line, "lladdr")));
    sync("ip", "neigh", current, desired, mac -> "lladdr " + mac + " nud permanent");
  }

  private void syncFdb(Map<String, String> desired) throws IOException {
    Map<String, String> current = new HashMap<>();
    node.run("bridge", "fdb", "show", "dev", LINK)
        .lines()
        .filter(line -> IpOutputParser.has(line, "dst"))
        .forEach(
            line -> current.put(IpOutputParser.first(line), IpOutputParser.after(line, "dst")));
    sync("bridge", "fdb", current, desired, address -> "dst " + address);
  }

  /** Changes a table of the interface. {@code arguments} describes the value of an entry. */
  private void sync(
      String program,
      String table,
      Map<String, String> current,
      Map<String, String> desired,
      UnaryOperator<String> arguments)
      throws IOException {
    IpBatch batch = new IpBatch(node, program);
    desired.forEach((key, value) -> {
      if (!value.equals(current.get(key))) {
        batch.add("%s replace %s dev %s %s".formatted(table, key, LINK, arguments.apply(value)));
      }
    });
    for (String stale : current.keySet()) {
      if (!desired.containsKey(stale)) {
        batch.add("%s del %s dev %s".formatted(table, stale, LINK));
      }
    }
    batch.run();
  }

  /** Returns a locally administered MAC containing the IPv4 address or the IPv6 address's hash. */
  static String macAddress(String address) {
    return IpFamily.of(address) == IpFamily.IPV4
        ? "02:4b:"
            + HexFormat.ofDelimiter(":").formatHex(InetAddress.ofLiteral(address).getAddress())
        : "06:" + Sha256.hex(address).substring(0, 2 * MAC_BYTES - 2).replaceAll("..(?=.)", "$0:");
  }

  /**
   * Returns the next hop for a pod CIDR. For IPv6 it is link-local, because the kernel rejects a
   * next hop that another route covers, such as that of the previous mode.
   */
  private static String gateway(String cidr, String mac) {
    return IpFamily.of(cidr) == IpFamily.IPV4
        ? PodNetworkPlan.firstAddress(cidr)
        : IpAddresses.text(
            InetAddress.ofLiteral("fe80::" + mac.replace(":", "").replaceAll("....(?=.)", "$0:")));
  }
}
