package kontiki.node.setup.host.outbound;

import java.util.List;
import java.util.stream.Collectors;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/** Generates the nftables rules that give the nodes of {@code up} outbound access. Does no I/O. */
final class HostMasqueradeNftRules {

  private HostMasqueradeNftRules() {}

  static String table(ClusterSlot slot) {
    return slot.numbered("kontiki-nat");
  }

  /** Returns a script that deletes the table, whether or not it exists. */
  static String deleteTable(ClusterSlot slot, IpFamily family) {
    return "table %1$s %2$s\ndelete table %1$s %2$s\n"
        .formatted(NftFamily.of(family).keyword(), table(slot));
  }

  /**
   * Returns the host's rules. Connections from nodes are masqueraded, and inbound connections are
   * dropped unless a port forwarding rule of the administrator matches them. That applies to all
   * clusters on the host, because IP forwarding would expose the isolated ones too.
   *
   * @param unrouted indexes of the interfaces between which the host did not forward before, and
   *     must not start to
   */
  static String forHost(ClusterSlot slot, IpFamily family, List<Integer> unrouted) {
    String separation =
        unrouted.size() < 2
            ? ""
            : unrouted.stream()
                .map(from ->
                    "iif %d oif { %s } drop"
                        .formatted(
                            from,
                            unrouted.stream()
                                .filter(to -> !to.equals(from))
                                .map(String::valueOf)
                                .collect(Collectors.joining(", "))))
                .collect(Collectors.joining("\n    "));
    return deleteTable(slot, family)
        + """
        table %1$s %2$s {
          chain prerouting {
            type nat hook prerouting priority -100;
            iifname "%3$s" %1$s daddr %4$s udp dport 53 dnat to %8$s
            iifname "%3$s" %1$s daddr %4$s tcp dport 53 dnat to %8$s
          }
          chain input {
            type filter hook input priority 0;
            iifname != { "lo", "%3$s" } %1$s daddr %4$s udp dport %6$d drop
            iifname != { "lo", "%3$s" } %1$s daddr %4$s tcp dport %6$d drop
          }
          chain forward {
            type filter hook forward priority 0;
            iifname "%3$s" oifname "%3$s" reject
            iifname "%3$s" %1$s saddr != %5$s drop
            iifname "%3$s" tcp flags & (syn | rst) == syn tcp option maxseg size set rt mtu
            oifname "%9$s*" ct state established,related accept
            oifname "%9$s*" ct status dnat accept
            oifname "%9$s*" drop
            %7$s
          }
          chain postrouting {
            type nat hook postrouting priority 100;
            %1$s saddr %5$s oifname != { "lo", "%3$s" } masquerade
          }
        }
        """
            .formatted(
                NftFamily.of(family).keyword(),
                table(slot),
                slot.hostLink(),
                slot.hostIp(family),
                slot.nodeCidr(family),
                ClusterNetworkDefaults.DNS_FORWARDER_PORT,
                separation,
                IpAddresses.withPort(
                    slot.hostIp(family), ClusterNetworkDefaults.DNS_FORWARDER_PORT),
                ClusterSlot.HOST_LINK_PREFIX);
  }

  /**
   * Returns a node's rules. containerd reads the host's /etc/resolv.conf, but a name server on
   * loopback, such as systemd-resolved's stub, does not exist in the node's namespace. Those
   * queries are forwarded to the host.
   */
  static String forNode(ClusterSlot slot) {
    return deleteTable(slot, IpFamily.IPV4)
        + """
        table ip %1$s {
          chain output {
            type nat hook output priority -100;
            ip daddr 127.0.0.0/8 udp dport 53 dnat to %2$s
            ip daddr 127.0.0.0/8 tcp dport 53 dnat to %2$s
          }
          chain postrouting {
            type nat hook postrouting priority 100;
            ip saddr 127.0.0.0/8 ip daddr %2$s masquerade
          }
        }
        """
            .formatted(table(slot), slot.hostIp(IpFamily.IPV4));
  }
}
