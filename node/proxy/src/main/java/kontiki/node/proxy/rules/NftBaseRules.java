package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.rules.NftRuleSet.Chain;
import kontiki.node.proxy.rules.NftRuleSet.VerdictMap;
import kontiki.node.proxy.rules.ServiceNftEntries.Element;
import kontiki.orchestrator.objects.network.IpAddressParser;

/** Builds the Service table's base chains and maps, which depend on no one Service. Pure. */
final class NftBaseRules {
  /** The prefix of the map that holds each Service's n-th endpoint by address; n follows. */
  static final String BY_ADDRESS = "endpoints-";

  /** The prefix of the corresponding map by node port. */
  static final String BY_PORT = "node-endpoints-";

  /** The prefix of the maps that dispatch a Service by its number of endpoints. */
  static final String BALANCED = "balanced-";

  /** The prefix of the chains that pick one of n endpoints; the map prefix and n follow. */
  static final String PICK = "pick-";

  private static final String HAIRPIN_VERDICT = "goto masquerade-it";

  /** The packet mark bit that requests masquerading, as in kube-proxy. */
  private static final String MASQUERADE_BIT = "0x4000";

  /** A node port cannot work on ::1. If it is refused, a client of localhost tries 127.0.0.1. */
  private static final String SKIP_IPV6_LOOPBACK = "ip6 daddr ::1 return;";

  private static final String HAIRPINS = "hairpins";
  private static final String DNS = "meta l4proto { tcp, udp } th dport 53";
  private static final String PORT_KEY = "meta l4proto . th dport";
  private static final String LOCAL_DESTINATION = "fib daddr type local ";

  /** The prefix of the DNAT chain for an endpoint map; the map's name follows. */
  static final String DNAT_CHAIN_PREFIX = "lead-";

  private static final List<String> STATIC_MAPS =
      List.of(
          "services",
          "nodeports",
          "refused-services",
          "refused-nodeports",
          "masqueraded-services",
          "masqueraded-nodeports",
          BALANCED + "services",
          BALANCED + "nodeports",
          HAIRPINS);

  private final ClusterCidrs cidrs;
  private final NftFamily family;
  private final String ip;
  private final String addressKey;

  NftBaseRules(ClusterCidrs cidrs) {
    this.cidrs = cidrs;
    this.family = cidrs.family();
    this.ip = family.keyword();
    this.addressKey = ip + " daddr . meta l4proto . th dport";
  }

  static boolean isStaticMap(String map) {
    return STATIC_MAPS.contains(map);
  }

  static Element hairpin(String pair) {
    return new Element(HAIRPINS, pair, HAIRPIN_VERDICT);
  }

  /** Names the chain that picks one of this many endpoints from the maps with this prefix. */
  static String pick(String prefix, int endpoints) {
    return PICK + prefix + endpoints;
  }

  /** Returns the type definition of the named map. */
  String definition(String map) {
    String address = family.addressType();
    if (map.equals(HAIRPINS)) {
      return "type %1$s . %1$s : verdict;".formatted(address);
    }
    boolean byPort = map.endsWith("nodeports") || map.startsWith(BY_PORT);
    return "type %sinet_proto . inet_service : %s;"
        .formatted(
            byPort ? "" : address + " . ",
            isStaticMap(map) ? "verdict" : address + " . inet_service");
  }

  SortedMap<String, VerdictMap> maps() {
    SortedMap<String, VerdictMap> maps = new TreeMap<>();
    STATIC_MAPS.forEach(map -> maps.put(map, new VerdictMap(definition(map), new TreeMap<>())));
    return maps;
  }

  /**
   * Returns the chains that forward a connection to an endpoint of its Service. The random number
   * selects a map and is never part of a key, because nft 1.0.2 (Ubuntu 22.04) rejects numgen in a
   * concatenation.
   *
   * @param picks the chains of {@link #pick} that are in use
   */
  SortedMap<String, Chain> dispatch(Collection<String> maps, Collection<String> picks) {
    SortedMap<String, Chain> chains = new TreeMap<>();
    List<String> rules = new ArrayList<>();
    if (family == NftFamily.IP6) {
      // Only the rules below may send a connection to a relay.
      rules.add("ip6 daddr " + IpAddressParser.RELAY_CIDR + " drop;");
      rules.add(SKIP_IPV6_LOOPBACK);
    }
    rules.add(addressKey + " vmap @services;");
    rules.add(LOCAL_DESTINATION + PORT_KEY + " vmap @nodeports;");
    rules.add(
        "%1$s saddr != %2$s %1$s daddr %3$s jump mark-it;"
            .formatted(ip, cidrs.cluster(), cidrs.services()));
    rules.add(addressKey + " vmap @masqueraded-services;");
    rules.add(LOCAL_DESTINATION + PORT_KEY + " vmap @masqueraded-nodeports;");
    rules.add(addressKey + " vmap @" + BALANCED + "services;");
    rules.add(LOCAL_DESTINATION + PORT_KEY + " vmap @" + BALANCED + "nodeports;");
    chains.put("dispatch", new Chain("", rules));
    picks.forEach(pick -> chains.put(pick, pickChain(pick)));
    for (String map : maps) {
      if (!isStaticMap(map)) {
        String key = map.startsWith(BY_PORT) ? PORT_KEY : addressKey;
        String rule = "meta l4proto { tcp, udp, sctp } dnat " + ip + " to " + key + " map @" + map;
        chains.put(DNAT_CHAIN_PREFIX + map, new Chain("", List.of(rule + ";")));
      }
    }
    return chains;
  }

  private static Chain pickChain(String name) {
    int split = name.lastIndexOf('-') + 1;
    int endpoints = Integer.parseInt(name.substring(split));
    String verdict = "goto " + DNAT_CHAIN_PREFIX + name.substring(PICK.length(), split);
    String rule =
        endpoints == 1
            ? verdict + "0;"
            : IntStream.range(0, endpoints)
                .mapToObj(i -> i + " : " + verdict + i)
                .collect(
                    Collectors.joining(", ", "numgen random mod " + endpoints + " vmap { ", " };"));
    return new Chain("", List.of(rule));
  }

  SortedMap<String, Chain> chains() {
    String cluster = cidrs.cluster();
    String toServices = ip + " daddr " + cidrs.services();
    ServiceChains chains = new ServiceChains(cluster);
    chains.put("reject-it", "meta l4proto tcp reject with tcp reset;", "reject;");
    chains.put("mark-it", "meta mark set meta mark | " + MASQUERADE_BIT + ";");
    chains.put("masquerade-it", "masquerade fully-random;");
    // Before iptables (-100), where the CNI plugin portmap puts the rules for hostPorts.
    chains.putBaseChain(
        "nat-prerouting", "type nat hook prerouting priority -110;", "jump dispatch;");
    chains.putBaseChain("nat-output", "type nat hook output priority -110;", "jump dispatch;");
    baseChain(
        chains,
        "nat-postrouting",
        "type nat hook postrouting priority srcnat;",
        "meta mark & "
            + MASQUERADE_BIT
            + " != 0 ct status dnat meta mark set meta mark & 0xffffbfff masquerade fully-random;",
        "ct status dnat %1$s saddr . %1$s daddr vmap @%2$s;".formatted(ip, HAIRPINS),
        cidrs.masqueradesEgress()
            ? "%1$s saddr %2$s %1$s daddr != %2$s masquerade fully-random;".formatted(ip, cluster)
            : "");
    List<String> refuse =
        new ArrayList<>(family == NftFamily.IP6 ? List.of(SKIP_IPV6_LOOPBACK) : List.of());
    refuse.add(addressKey + " vmap @refused-services;");
    refuse.add(LOCAL_DESTINATION + PORT_KEY + " vmap @refused-nodeports;");
    refuse.add(toServices + " goto reject-it;");
    chains.put("refuse", refuse.toArray(String[]::new));
    filter(
        chains,
        "input",
        // route_localnet lets neighbors send to 127.0.0.1, so accept only DNATed packets.
        family == NftFamily.IP
            ? "iifname != \"lo\" ip daddr 127.0.0.0/8 ct state new ct status & dnat == 0 drop;"
            // These packets bypass the dispatch chain.
            : "ip6 daddr " + IpAddressParser.RELAY_CIDR + " ct state invalid,untracked drop;",
        dnsRule("iifname { \"lo\", \"" + PodNetwork.BRIDGE + "\" } %s " + DNS + " accept;"),
        // Pods of a third-party CNI plugin use other interfaces.
        dnsRule(ip + " saddr " + cluster + " %s " + DNS + " accept;"),
        "ct state new jump refuse;");
    filter(
        chains,
        "forward",
        // Only the node itself may use a host port on 127.0.0.1, and its packets are not forwarded.
        family == NftFamily.IP ? "ct original ip daddr 127.0.0.0/8 drop;" : "",
        "ct state new jump refuse;",
        toServices + " drop;");
    filter(
        chains,
        "output",
        // Non-DNS traffic is rejected in the input chain instead.
        dnsRule("oifname \"lo\" %s accept;"),
        "ct state new jump refuse;",
        toServices + " drop;");
    return chains.chains();
  }

  /** Fills in the node's DNS address, or returns an empty string if the node serves no DNS. */
  private String dnsRule(String rule) {
    return cidrs.dnsAddress().isEmpty() ? "" : rule.formatted(ip + " daddr " + cidrs.dnsAddress());
  }

  private static void filter(ServiceChains chains, String hook, String... rules) {
    baseChain(chains, "filter-" + hook, "type filter hook " + hook + " priority filter;", rules);
  }

  /** Leaves out empty rules. */
  private static void baseChain(ServiceChains chains, String name, String hook, String... rules) {
    chains.putBaseChain(
        name, hook, Stream.of(rules).filter(rule -> !rule.isEmpty()).toArray(String[]::new));
  }
}
