package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.List;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.orchestrator.api.value.IpFamily;

/** Assigns the node's addresses on its tunnel interface. Stateless. */
final class TunnelAddresses {
  private TunnelAddresses() {}

  /**
   * Gives the interface exactly the first address of each pod CIDR. The node uses these as its
   * source address towards remote pods, so that replies return through the tunnel.
   */
  static void assign(NetworkNamespaceCommandRunner node, String link, List<String> podCidrs)
      throws IOException {
    for (String cidr : podCidrs) {
      IpFamily family = IpFamily.of(cidr);
      String flag = IpOutputParser.familyFlag(family);
      String address = PodNetworkPlan.firstAddress(cidr) + "/" + family.bits();
      if (node.run("ip", flag, "-o", "addr", "show", "dev", link, "to", address).isBlank()) {
        node.run("ip", flag, "addr", "flush", "dev", link, "scope", "global");
        node.run("ip", "addr", "add", address, "dev", link);
      }
    }
  }
}
