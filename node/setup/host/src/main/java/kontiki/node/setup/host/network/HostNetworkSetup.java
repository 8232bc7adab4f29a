package kontiki.node.setup.host.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.net.RestartSynDropRules;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.ProxyCommand;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Configures the network of a host that is itself a node, with the sysctls and routes that pods and
 * Services need. Previous sysctl values are saved, and restored at teardown.
 */
final class HostNetworkSetup {

  private HostNetworkSetup() {}

  /** Returns whether the host has been configured since it booted. */
  static boolean isPrepared() {
    return SavedSysctls.HOST.isPresent();
  }

  /** Configures the host. Idempotent, even after a partial run. */
  static void build(NetworkSpec network) throws IOException {
    List<String> settings = new ArrayList<>();
    for (String address : network.addresses()) {
      settings.addAll(NodeSysctls.of(IpFamily.of(address), requireInterface(address)));
    }
    SavedSysctls.HOST.apply(settings);
    for (String cidr : network.serviceCidr().split(",")) {
      String source = IpFamily.of(cidr).among(network.addresses()).getFirst();
      // Without this route, a host that has no default route could not connect to Services.
      CommandRunner.run(
          "ip",
          "route",
          "replace",
          cidr,
          "dev",
          requireInterface(source),
          "src",
          source,
          "proto",
          PodNetwork.ROUTE_PROTOCOL);
    }
  }

  /** Returns the interface that has an address. */
  private static String requireInterface(String address) throws IOException {
    return NodeAddressDetector.interfaceWith(address)
        .orElseThrow(() ->
            new IOException(
                "no interface on this host has the address "
                    + address
                    + " any more: restore it, or start over with 'kontiki reset', which deletes the"
                    + " cluster's data on this host"));
  }

  /** Removes the rules, the routes, the pod bridge and the cluster DNS address. */
  static void remove(ClusterSpec spec) throws IOException {
    ApiServerRedirect.remove();
    RestartSynDropRules.remove();
    if (!spec.runsNodes()) {
      return;
    }
    ProxyCommand.removeRules();
    PodNetwork.remove(NetworkNamespaceCommandRunner.CURRENT);
    PortmapCleanup.remove();
    String dns = spec.network().dnsAddress();
    if (!CommandRunner.run("ip", "-o", "addr", "show", "to", dns).isBlank()) {
      CommandRunner.run("ip", "addr", "del", dns + "/" + IpFamily.of(dns).bits(), "dev", "lo");
    }
  }
}
