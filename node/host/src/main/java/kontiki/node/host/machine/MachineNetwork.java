package kontiki.node.host.machine;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Site;
import kontiki.node.proxy.ProxyCommand;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.program.Program;
import kontiki.node.proxy.program.Surroundings;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The network of a machine that is a node itself: its own, with the settings and the route that
 * pods and services need. What was set otherwise before is kept, and set again at the end.
 */
final class MachineNetwork {

  private MachineNetwork() {}

  /** Whether the machine was prepared since it started. */
  static boolean isPrepared() {
    return SavedSysctls.HOST.isPresent();
  }

  /** Prepares it; also again, in part or in whole. */
  static void build(Site site) throws IOException {
    List<String> settings = new ArrayList<>();
    for (String address : site.addresses()) {
      settings.addAll(NodeSettings.of(IpFamily.of(address), link(address)));
    }
    SavedSysctls.HOST.apply(settings);
    for (String range : site.serviceRange().split(",")) {
      String own = IpFamily.of(range).among(site.addresses()).getFirst();
      // Where no route leads out of the machine, a connection of its own to a service would fail.
      Program.run(
          "ip",
          "route",
          "replace",
          range,
          "dev",
          link(own),
          "src",
          own,
          "proto",
          PodNetwork.ROUTE_PROTOCOL);
    }
  }

  /** The interface that has an address. */
  private static String link(String address) throws IOException {
    return MachineAddress.link(address)
        .orElseThrow(() ->
            new IOException(
                "no interface of this machine has the address "
                    + address
                    + " any more: give it back, or begin anew with 'kontiki reset'"));
  }

  /** Takes away rules, routes, the bridge of the pods and the address of DNS. */
  static void remove(ClusterSpec spec) throws IOException {
    ProxyCommand.removeRules();
    Detour.remove();
    ConnectionHold.remove();
    PodNetwork.remove(Surroundings.HERE);
    HostPorts.remove();
    String dns = spec.site().dnsAddress();
    if (!Program.run("ip", "-o", "addr", "show", "to", dns).isBlank()) {
      Program.run("ip", "addr", "del", dns + "/" + IpFamily.of(dns).bits(), "dev", "lo");
    }
  }
}
