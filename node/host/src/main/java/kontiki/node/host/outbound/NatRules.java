package kontiki.node.host.outbound;

import java.util.List;
import java.util.stream.Collectors;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/** The nftables rules that give the nodes of {@code up} outbound access. Pure. */
final class NatRules {
  static final String TABLE = "kontiki-nat";

  private NatRules() {}

  /** Removes the table, whether it exists or not. */
  static String none(IpFamily family) {
    return "table %1$s %2$s\ndelete table %1$s %2$s\n"
        .formatted(NftFamily.of(family).word(), TABLE);
  }

  /**
   * The host's rules: connections of nodes leave with the host's address, and no connection comes
   * in unless a port forwarding rule of the administrator sends it there.
   *
   * @param unrouted indexes of interfaces between which the host did not forward before, and must
   *     not start to
   */
  static String host(IpFamily family, List<Integer> unrouted) {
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
    return none(family)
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
            oifname "%3$s" ct state established,related accept
            oifname "%3$s" ct status dnat accept
            oifname "%3$s" drop
            %7$s
          }
          chain postrouting {
            type nat hook postrouting priority 100;
            %1$s saddr %5$s oifname != { "lo", "%3$s" } masquerade
          }
        }
        """
            .formatted(
                NftFamily.of(family).word(),
                TABLE,
                Addresses.MACHINE_LINK,
                Addresses.of(family, Addresses.MACHINE),
                Addresses.nodeCidr(family),
                Addresses.DNS_FORWARDER_PORT,
                separation,
                IpAddresses.withPort(
                    Addresses.of(family, Addresses.MACHINE), Addresses.DNS_FORWARDER_PORT));
  }

  /**
   * A node's rules. containerd reads the host's /etc/resolv.conf; a name server on loopback, such
   * as systemd-resolved's stub, is not in the node's namespace, so its queries go to the host.
   */
  static String node() {
    return none(IpFamily.IPV4)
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
            .formatted(TABLE, Addresses.MACHINE);
  }
}
