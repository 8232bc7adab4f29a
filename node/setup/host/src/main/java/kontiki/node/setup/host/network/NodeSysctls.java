package kontiki.node.setup.host.network;

import java.util.List;
import kontiki.orchestrator.api.value.IpFamily;

/** The sysctls that a node needs to forward pod and Service traffic. Stateless. */
final class NodeSysctls {
  private NodeSysctls() {}

  /**
   * Returns the settings for one IP family, in the format of {@code sysctl -w}.
   *
   * @param link the interface through which other nodes are reached
   */
  static List<String> of(IpFamily family, String link) {
    return family == IpFamily.IPV4
        ? List.of(
            "net/ipv4/ip_forward=1",
            "net/bridge/bridge-nf-call-iptables=1",
            "net/ipv4/conf/all/rp_filter=0",
            "net/ipv4/conf/default/rp_filter=0",
            "net/ipv4/conf/" + link + "/rp_filter=0",
            "net/ipv4/conf/all/route_localnet=1")
        : List.of(
            "net/ipv6/conf/all/forwarding=1",
            "net/bridge/bridge-nf-call-ip6tables=1",
            // The pod bridge is created later, and DAD would make it unreachable for a second or
            // two.
            "net/ipv6/conf/default/accept_dad=0",
            // Announces the node's addresses again when its link comes back up.
            "net/ipv6/conf/" + link + "/ndisc_notify=1");
  }
}
