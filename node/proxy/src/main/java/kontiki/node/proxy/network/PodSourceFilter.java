package kontiki.node.proxy.network;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.NftRuleSet.Chain;
import kontiki.node.proxy.rules.NftRuleSet.VerdictMap;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.IpFamily;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets each pod on the bridge send only from its own IP addresses, and answer ARP and neighbor
 * discovery only for them. A pod also cannot use another pod's MAC address, or send VLAN frames,
 * which NetworkPolicies would not see.
 *
 * <p>The addresses come from the CNI results that the container runtime stores, because a pod can
 * change what its own interface shows. Until its result is read, a new pod can use any address that
 * no other pod of the node has. Not thread-safe.
 */
public final class PodSourceFilter {
  /** Where containerd and CRI-O store CNI results. All nodes of a host share this directory. */
  public static final Path CNI_RESULTS = Path.of("/var/lib/cni/results");

  /** The annotation of a Node that turns the filter off, with the value {@code off}. */
  public static final String ANNOTATION = "kontiki.io/pod-source-check";

  private static final String TABLE = "kontiki-sources";
  private static final String FAMILY = "bridge";

  private static final Logger LOG = LoggerFactory.getLogger(PodSourceFilter.class);

  private final NetworkNamespaceCommandRunner node;
  private final Path results;
  private final NftablesTable table;
  private List<Path> appliedFiles = List.of();
  private boolean isApplied;

  public PodSourceFilter(NetworkNamespaceCommandRunner node, Path results) {
    this.node = node;
    this.results = results;
    this.table = new NftablesTable(node.command("nft"), FAMILY, TABLE);
  }

  /** Returns the directory whose changes call for {@link #apply}. */
  public Path results() {
    return results;
  }

  /** Updates the rules. {@code verify} also restores them if another program has changed them. */
  public void apply(boolean verify) throws IOException {
    List<Path> files = resultFiles();
    if (isApplied && !verify && files.equals(appliedFiles)) {
      return;
    }
    isApplied = false;
    boolean isComplete = true;
    Set<String> attached = attachedPorts();
    List<PodBridgePort> ports = new ArrayList<>();
    for (Path file : files) {
      try {
        PodBridgePort.of(Files.readAllBytes(file))
            .filter(port -> attached.contains(port.name()))
            .ifPresent(ports::add);
      } catch (NoSuchFileException | TreeSyntaxException changing) {
        // The runtime is writing or deleting the file, and that causes another call.
        LOG.debug("CNI result skipped: file={} reason={}", file, changing.toString());
        isComplete = false;
      }
    }
    table.apply(rules(ports));
    if (verify) {
      table.verify();
    }
    appliedFiles = files;
    isApplied = isComplete;
  }

  /** Removes the rules. A kernel without nftables for bridges has none. */
  public void remove() throws IOException {
    isApplied = false;
    if (node.tryRun("nft", "list", "table", FAMILY, TABLE).isSuccess()) {
      table.remove();
    }
  }

  private List<Path> resultFiles() throws IOException {
    try (Stream<Path> files = Files.list(results)) {
      return files.sorted().toList();
    } catch (NoSuchFileException noPodYet) {
      return List.of();
    }
  }

  /** Parses lines such as {@code 8: veth1c@if2: <BROADCAST> mtu 1500 master cni0 state UP}. */
  private Set<String> attachedPorts() throws IOException {
    return node.run("ip", "-o", "link", "show")
        .lines()
        .filter(line -> IpOutputParser.after(line, "master").equals(PodNetwork.BRIDGE))
        .map(line -> line.split(":? |@", 3)[1])
        .collect(Collectors.toSet());
  }

  private static NftRuleSet rules(List<PodBridgePort> ports) {
    SortedMap<String, VerdictMap> maps = new TreeMap<>();
    SortedMap<String, String> byPort = addMap(maps, "ports", "ifname");
    SortedMap<String, String> macs = addMap(maps, "macs", "ether_addr");
    SortedMap<String, String> ipv4 = addMap(maps, "ipv4", NftFamily.IP.addressType());
    SortedMap<String, String> ipv6 = addMap(maps, "ipv6", NftFamily.IP6.addressType());
    SortedMap<String, Chain> chains = new TreeMap<>();
    for (PodBridgePort port : ports) {
      chains.put("port/" + port.name(), new Chain("", portRules(port)));
      byPort.put('"' + port.name() + '"', "goto port/" + port.name());
      macs.put(port.mac(), "drop");
      for (String address : port.addresses()) {
        (IpFamily.of(address) == IpFamily.IPV4 ? ipv4 : ipv6).put(address, "drop");
      }
    }
    // Only frames from new pods, and those on the host's other bridges, get past the first rule.
    chains.put(
        "prerouting",
        new Chain(
            "type filter hook prerouting priority filter;",
            List.of(
                "iifname vmap @ports;",
                "ether saddr vmap @macs;",
                "ip saddr vmap @ipv4;",
                "arp saddr ip vmap @ipv4;",
                "ip6 saddr vmap @ipv6;")));
    return new NftRuleSet(FAMILY, TABLE, new TreeMap<>(), maps, chains);
  }

  private static SortedMap<String, String> addMap(
      SortedMap<String, VerdictMap> maps, String name, String keyType) {
    VerdictMap map = new VerdictMap("type " + keyType + " : verdict;", new TreeMap<>());
    maps.put(name, map);
    return map.elements();
  }

  private static List<String> portRules(PodBridgePort port) {
    List<String> rules = new ArrayList<>();
    rules.add("ether type != { ip, arp, ip6 } drop;");
    rules.add("ether saddr != " + port.mac() + " ether saddr vmap @macs;");
    for (String address : IpFamily.IPV4.among(port.addresses())) {
      rules.add("ip saddr " + address + " accept;");
      rules.add("arp saddr ip " + address + " accept;");
    }
    List<String> ipv6 = IpFamily.IPV6.among(port.addresses());
    // The advertised address starts at bit 64. Link-local addresses identify no pod, and are free.
    StringBuilder otherTarget =
        new StringBuilder("icmpv6 type nd-neighbor-advert @th,64,16 != 0xfe80 ");
    for (String address : ipv6) {
      String target = HexFormat.of().formatHex(InetAddress.ofLiteral(address).getAddress());
      otherTarget.append("@th,64,128 != 0x").append(target).append(' ');
    }
    rules.add(otherTarget + "drop;");
    ipv6.forEach(address -> rules.add("ip6 saddr " + address + " accept;"));
    rules.add("ip6 saddr fe80::/10 accept;");
    rules.add("drop;");
    return rules;
  }
}
