package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.NftRuleSet.Chain;
import kontiki.node.proxy.rules.NftablesTables;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Drops packets with which a pod could tamper with the pod network: IPv6 router advertisements and
 * redirects, and VXLAN packets, whose payload a node would accept with any source address. Not
 * thread-safe.
 */
final class PodNetworkTamperFilter {
  private static final String TABLE = "kontiki-pods";

  private final NftablesTables tables;

  PodNetworkTamperFilter(NetworkNamespaceCommandRunner node) {
    tables = new NftablesTables(node.command("nft"), TABLE);
  }

  void apply(PodNetworkPlan plan) throws IOException {
    for (IpFamily family : tables.families()) {
      tables.of(family).verify();
      tables.of(family).apply(rules(plan, family));
    }
  }

  void remove() throws IOException {
    tables.remove();
  }

  private static NftRuleSet rules(PodNetworkPlan plan, IpFamily family) {
    String ip = NftFamily.of(family).keyword();
    String fromPod = "iifname \"" + PodNetwork.BRIDGE + "\" ";
    SortedMap<String, Chain> chains = new TreeMap<>();
    if (family == IpFamily.IPV6) {
      String rule = fromPod + "icmpv6 type { nd-router-advert, nd-redirect } drop;";
      chains.put("prerouting", chain("prerouting", rule));
    }
    if (plan.mode() == PodNetworkMode.VXLAN) {
      String drop = " udp dport " + VxlanBackend.PORT + " drop;";
      for (String cluster : family.among(plan.clusterCidrs())) {
        // A packet that leaves the cluster CIDR is masqueraded, so it is dropped on the first node.
        chains.put("forward", chain("forward", fromPod + ip + " daddr != " + cluster + drop));
        chains.put(
            "input", chain("input", fromPod + drop.strip(), ip + " saddr " + cluster + drop));
      }
    }
    return new NftRuleSet(ip, TABLE, new TreeMap<>(), new TreeMap<>(), chains);
  }

  private static Chain chain(String hook, String... rules) {
    return new Chain("type filter hook " + hook + " priority filter;", List.of(rules));
  }
}
