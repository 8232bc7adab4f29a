package kontiki.node.proxy.network;

import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.proxy.program.Surroundings;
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
final class VxlanWay implements Way {
  static final String LINK = PodNetwork.LINKS + "-vxlan";

  /** The VXLAN network identifier. It differs from flannel's, which may run on the same host. */
  private static final String ID = "75";

  /** The port that flannel uses on Linux. */
  static final String PORT = "8472";

  /** The sizes of the UDP, VXLAN and Ethernet headers, and of the IP header in each family. */
  private static final int OVERHEAD = 8 + 8 + 14;

  private static final int HEADER_V4 = 20;
  private static final int HEADER_V6 = 40;

  private static final int HARDWARE_BYTES = 6;

  private static final Logger LOG = LoggerFactory.getLogger(VxlanWay.class);

  private final Surroundings node;
  private int mtu;

  VxlanWay(Surroundings node) {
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
    SortedMap<String, String> ways = new TreeMap<>();
    if (plan.ownRanges().isEmpty()) {
      return ways;
    }
    ensureLink(plan.ownAddress());
    TunnelLink.address(node, LINK, plan.ownRanges());
    Map<String, String> neighbours = new HashMap<>();
    Map<String, String> forwarding = new HashMap<>();
    plan.peers()
        .forEach((range, peer) -> {
          String hardware = hardwareAddress(peer.address());
          String gateway = gateway(range, hardware);
          neighbours.put(gateway, hardware);
          forwarding.put(hardware, peer.address());
          ways.put(range, "via " + gateway + " dev " + LINK + " onlink");
        });
    correctNeighbours(neighbours);
    correctForwarding(forwarding);
    return ways;
  }

  private void ensureLink(String address) throws IOException {
    Underlay underlay = Underlay.of(node, address);
    int header = IpFamily.of(address) == IpFamily.IPV4 ? HEADER_V4 : HEADER_V6;
    mtu = underlay.mtu() - OVERHEAD - header;
    String hardware = hardwareAddress(address);
    String there = node.run("ip", "-d", "-o", "link", "show", "type", "vxlan");
    String line =
        there.lines().filter(one -> one.contains(" " + LINK + ": ")).findFirst().orElse("");
    boolean isRight =
        IpWords.after(line, "local").equals(address)
            && IpWords.after(line, "dev").equals(underlay.link())
            && IpWords.after(line, "link/ether").equals(hardware);
    if (!isRight) {
      if (!line.isEmpty()) {
        node.run("ip", "link", "del", LINK);
      }
      node.run(
          "ip",
          "link",
          "add",
          LINK,
          "address",
          hardware,
          "type",
          "vxlan",
          "id",
          ID,
          "local",
          address,
          "dev",
          underlay.link(),
          "dstport",
          PORT,
          "nolearning");
      LOG.info("VXLAN interface created: link={} port={} mtu={}", LINK, PORT, mtu);
    }
    if (!isRight || !IpWords.after(line, "mtu").equals(Integer.toString(mtu))) {
      node.run("ip", "link", "set", LINK, "mtu", Integer.toString(mtu), "up");
    }
  }

  private void correctNeighbours(Map<String, String> wanted) throws IOException {
    Map<String, String> there = new HashMap<>();
    node.run("ip", "-o", "neigh", "show", "dev", LINK, "nud", "permanent")
        .lines()
        .forEach(line -> there.put(IpWords.first(line), IpWords.after(line, "lladdr")));
    for (Map.Entry<String, String> one : wanted.entrySet()) {
      if (!one.getValue().equals(there.get(one.getKey()))) {
        node.run(
            "ip",
            "neigh",
            "replace",
            one.getKey(),
            "lladdr",
            one.getValue(),
            "dev",
            LINK,
            "nud",
            "permanent");
      }
    }
    for (String gone : there.keySet()) {
      if (!wanted.containsKey(gone)) {
        node.run("ip", "neigh", "del", gone, "dev", LINK);
      }
    }
  }

  private void correctForwarding(Map<String, String> wanted) throws IOException {
    Map<String, String> there = new HashMap<>();
    node.run("bridge", "fdb", "show", "dev", LINK)
        .lines()
        .filter(line -> IpWords.has(line, "dst"))
        .forEach(line -> there.put(IpWords.first(line), IpWords.after(line, "dst")));
    for (Map.Entry<String, String> one : wanted.entrySet()) {
      if (!one.getValue().equals(there.get(one.getKey()))) {
        node.run("bridge", "fdb", "replace", one.getKey(), "dev", LINK, "dst", one.getValue());
      }
    }
    for (String gone : there.keySet()) {
      if (!wanted.containsKey(gone)) {
        node.run("bridge", "fdb", "del", gone, "dev", LINK);
      }
    }
  }

  /**
   * Returns a locally administered MAC address that contains the IPv4 address, or a hash of the
   * IPv6 address.
   */
  static String hardwareAddress(String address) {
    return IpFamily.of(address) == IpFamily.IPV4
        ? "02:4b:"
            + HexFormat.ofDelimiter(":").formatHex(InetAddress.ofLiteral(address).getAddress())
        : "06:"
            + Sha256.hex(address).substring(0, 2 * HARDWARE_BYTES - 2).replaceAll("..(?=.)", "$0:");
  }

  /**
   * Returns the next hop for a pod CIDR. For IPv6 it is link-local, because the kernel rejects a
   * next hop that another route covers, such as that of the previous mode.
   */
  private static String gateway(String range, String hardware) {
    return IpFamily.of(range) == IpFamily.IPV4
        ? PodNetworkPlan.firstAddress(range)
        : IpAddresses.text(
            InetAddress.ofLiteral(
                "fe80::" + hardware.replace(":", "").replaceAll("....(?=.)", "$0:")));
  }
}
