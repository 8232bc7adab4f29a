package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.List;
import kontiki.node.proxy.program.Surroundings;
import kontiki.orchestrator.api.value.IpFamily;

/** Assigns the node's addresses on its tunnel interface. Stateless. */
final class TunnelLink {
  private TunnelLink() {}

  /**
   * Gives the interface exactly the first address of each pod CIDR. The node uses these as its
   * source address towards remote pods, so that replies return through the tunnel.
   */
  static void address(Surroundings node, String link, List<String> ranges) throws IOException {
    for (String range : ranges) {
      IpFamily family = IpFamily.of(range);
      String flag = IpWords.family(family);
      String own = PodNetworkPlan.firstAddress(range) + "/" + family.bits();
      if (node.run("ip", flag, "-o", "addr", "show", "dev", link, "to", own).isBlank()) {
        node.run("ip", flag, "addr", "flush", "dev", link, "scope", "global");
        node.run("ip", "addr", "add", own, "dev", link);
      }
    }
  }
}
