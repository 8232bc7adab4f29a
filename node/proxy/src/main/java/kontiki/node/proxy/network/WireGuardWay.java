package kontiki.node.proxy.network;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.node.proxy.network.PodNetworkPlan.Peer;
import kontiki.node.proxy.program.Program;
import kontiki.node.proxy.program.Surroundings;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.RuleSet;
import kontiki.node.proxy.rules.RuleSet.Chain;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Sha256;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code encrypted} backend. It uses the kernel's WireGuard, or {@code wireguard-go} if the
 * kernel has none. The private key exists only in the interface and is generated with it. Nothing
 * is sent to a node whose key is not verified, and unencrypted packets from pod IPs are dropped.
 * Not thread-safe.
 */
final class WireGuardWay implements Way {
  /** The nftables table that this class owns. */
  static final String TABLE = "kontiki-tunnel";

  private static final int PORT = 51_820;
  private static final String PROGRAM = "wireguard-go";

  /** The customary allowance for the IPv6, UDP and WireGuard headers. */
  private static final int OVERHEAD = 80;

  /** The number of characters that fit in an interface name after the prefix. */
  private static final int NAME_DIGITS = 8;

  private static final int DUMP_ENDPOINT = 2;
  private static final int DUMP_RANGES = 3;

  private static final Logger LOG = LoggerFactory.getLogger(WireGuardWay.class);

  private final Surroundings node;
  private final TunnelKeys keys;
  private final Map<NftFamily, NftablesTable> rules = new EnumMap<>(NftFamily.class);

  /** The endpoint last configured for each key. WireGuard may roam to another one afterwards. */
  private final Map<String, String> endpoints = new HashMap<>();

  private String link = "";
  private int mtu;

  WireGuardWay(Surroundings node, TunnelKeys keys) {
    this.node = node;
    this.keys = keys;
    for (IpFamily family : Surroundings.families()) {
      NftFamily words = NftFamily.of(family);
      rules.put(words, new NftablesTable(node.command("nft"), words, TABLE));
    }
  }

  /**
   * Returns the interface name. It contains the node's IPv4 address or a hash of its IPv6 address,
   * because wireguard-go identifies interfaces by name alone.
   */
  static String link(String address) {
    return PodNetwork.LINKS
        + (IpFamily.of(address) == IpFamily.IPV4
            ? HexFormat.of().formatHex(InetAddress.ofLiteral(address).getAddress())
            : Sha256.hex(address).substring(0, NAME_DIGITS));
  }

  @Override
  public Optional<String> link() {
    return Optional.of(link);
  }

  @Override
  public int mtu() {
    return mtu;
  }

  @Override
  public void remove() throws IOException {
    for (NftablesTable table : rules.values()) {
      table.remove();
    }
  }

  @Override
  public SortedMap<String, String> prepare(PodNetworkPlan plan) throws IOException {
    SortedMap<String, String> ways = new TreeMap<>();
    link = link(plan.ownAddress());
    if (plan.ownRanges().isEmpty()) {
      return ways;
    }
    // Apply the rules first, so that no traffic leaves unencrypted if a later step fails.
    for (String cluster : plan.clusterRanges()) {
      NftFamily family = NftFamily.of(cluster);
      Objects.requireNonNull(rules.get(family)).apply(rules(family.word(), cluster));
    }
    ensureLink(plan.ownAddress());
    TunnelLink.address(node, link, plan.ownRanges());
    keys.publish(plan.node(), plan.ownKey(), ensureKey());
    Map<String, SortedSet<String>> ranges = new HashMap<>();
    Map<String, String> addresses = new HashMap<>();
    for (Map.Entry<String, Peer> each : plan.peers().entrySet()) {
      Optional<String> key = keys.of(each.getValue());
      if (key.isPresent()) {
        ranges.computeIfAbsent(key.get(), absent -> new TreeSet<>()).add(each.getKey());
        addresses.put(key.get(), IpAddresses.withPort(each.getValue().address(), PORT));
        ways.put(each.getKey(), "dev " + link);
      }
    }
    correctPeers(ranges, addresses);
    return ways;
  }

  private RuleSet rules(String ip, String cluster) {
    String others = "!= { \"lo\", \"%s\", \"%s\" }".formatted(PodNetwork.BRIDGE, link);
    String kept = "oifname %s %s daddr %s reject;".formatted(others, ip, cluster);
    SortedMap<String, Chain> chains = new TreeMap<>();
    chains.put(
        "arriving",
        new Chain(
            "type filter hook prerouting priority raw;",
            List.of("iifname %s %s saddr %s drop;".formatted(others, ip, cluster))));
    chains.put("passing", new Chain("type filter hook forward priority filter;", List.of(kept)));
    chains.put("leaving", new Chain("type filter hook output priority filter;", List.of(kept)));
    // Peers drop packets that are not from this node's pod CIDR, so other forwarded traffic is
    // masqueraded.
    chains.put(
        "source",
        new Chain(
            "type nat hook postrouting priority srcnat;",
            List.of(
                "oifname \"%s\" %s saddr != %s masquerade fully-random;"
                    .formatted(link, ip, cluster))));
    return new RuleSet(ip, TABLE, new TreeMap<>(), new TreeMap<>(), chains);
  }

  private void ensureLink(String address) throws IOException {
    mtu = Underlay.of(node, address).mtu() - OVERHEAD;
    Program.Result there = node.attempt("ip", "-o", "link", "show", "dev", link);
    if (!there.isSuccess()) {
      endpoints.clear();
      makeLink();
    }
    if (!IpWords.after(there.output(), "mtu").equals(Integer.toString(mtu))) {
      node.run("ip", "link", "set", link, "mtu", Integer.toString(mtu), "up");
    }
  }

  private void makeLink() throws IOException {
    if (!has("wg")) {
      throw new IOException(
          "the pod network 'encrypted' needs the program wg on each node: 'apt-get install"
              + " wireguard-tools'");
    }
    Program.Result kernel = node.attempt("ip", "link", "add", link, "type", "wireguard");
    if (!kernel.isSuccess()) {
      if (!has(PROGRAM)) {
        throw new IOException(
            "the kernel of this node has no WireGuard ("
                + kernel.lastLine()
                + "): load it with 'modprobe wireguard', or 'apt-get install "
                + PROGRAM
                + "', or choose another pod network");
      }
      node.run(PROGRAM, link);
    }
    LOG.info(
        "WireGuard interface created: link={} port={} implementation={}",
        link,
        PORT,
        kernel.isSuccess() ? "kernel" : PROGRAM);
  }

  private boolean has(String program) throws IOException {
    return node.attempt("sh", "-c", "command -v " + program).isSuccess();
  }

  /** Returns the public key, generating a private key if the interface has none yet. */
  private String ensureKey() throws IOException {
    if (node.run("wg", "show", link, "private-key").strip().equals("(none)")) {
      String secret = node.run("wg", "genkey");
      node.runWith(
          secret, "wg", "set", link, "listen-port", "" + PORT, "private-key", "/dev/stdin");
    }
    return node.run("wg", "show", link, "public-key").strip();
  }

  private void correctPeers(Map<String, SortedSet<String>> ranges, Map<String, String> addresses)
      throws IOException {
    Map<String, SortedSet<String>> there = new HashMap<>();
    for (String line : node.run("wg", "show", link, "dump").lines().skip(1).toList()) {
      String[] words = line.split("\t");
      there.put(words[0], new TreeSet<>(List.of(words[DUMP_RANGES].split(","))));
      endpoints.putIfAbsent(words[0], words[DUMP_ENDPOINT]);
    }
    List<String> change = new ArrayList<>();
    for (String gone : there.keySet()) {
      if (!ranges.containsKey(gone)) {
        change.addAll(List.of("peer", gone, "remove"));
        endpoints.remove(gone);
      }
    }
    for (String key : new TreeSet<>(ranges.keySet())) {
      SortedSet<String> wanted = ranges.getOrDefault(key, new TreeSet<>());
      String address = addresses.getOrDefault(key, "");
      if (!wanted.equals(there.get(key)) || !address.equals(endpoints.get(key))) {
        change.addAll(
            List.of("peer", key, "endpoint", address, "allowed-ips", String.join(",", wanted)));
        endpoints.put(key, address);
      }
    }
    if (!change.isEmpty()) {
      List<String> command = new ArrayList<>(List.of("wg", "set", link));
      command.addAll(change);
      node.run(command.toArray(String[]::new));
    }
  }
}
