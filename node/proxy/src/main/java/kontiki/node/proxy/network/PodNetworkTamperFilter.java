package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.NftRuleSet.Chain;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Drops packets with which a pod could tamper with the pod network: IPv6 router advertisements and
 * redirects, and VXLAN packets, whose payload a node would accept with any source address. Not
 * thread-safe.
 */
final class PodNetworkTamperFilter {
  private static final String TABLE = "kontiki-pods";

  private final Map<IpFamily, NftablesTable> tables = new EnumMap<>(IpFamily.class);

  PodNetworkTamperFilter(NetworkNamespaceCommandRunner node) {
    for (IpFamily family : NetworkNamespaceCommandRunner.families()) {
      tables.put(family, new NftablesTable(node.command("nft"), NftFamily.of(family), TABLE));
    }
  }

  void apply(PodNetworkPlan plan) throws IOException {
    for (Map.Entry<IpFamily, NftablesTable> table : tables.entrySet()) {
      table.getValue().verify();
      table.getValue().apply(rules(plan, table.getKey()));
    }
  }

  void remove() throws IOException {
    for (NftablesTable table : tables.values()) {
      table.remove();
    }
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
