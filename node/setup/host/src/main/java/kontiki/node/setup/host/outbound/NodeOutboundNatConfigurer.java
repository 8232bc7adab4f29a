package kontiki.node.setup.host.outbound;

import java.io.IOException;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.setup.host.network.NodeBridgeNetwork;
import kontiki.node.setup.host.network.SavedSysctls;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.LocalNode;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Adds or removes the default route and NAT through the host for the nodes of {@code up}. Every
 * method is idempotent, even after a crash partway through.
 */
public final class NodeOutboundNatConfigurer {
  private NodeOutboundNatConfigurer() {}

  /** Configures the host and nodes for the outbound mode. The nodes' namespaces must exist. */
  public static void apply(ClusterSpec spec) throws IOException {
    for (IpFamily family : spec.network().families()) {
      if (spec.outbound()) {
        openHost(spec.slot(), family);
      }
      for (LocalNode place : spec.localNodes()) {
        configureNode(spec.slot(), place.name(), family, spec.outbound());
      }
    }
    if (!spec.outbound()) {
      closeHost(spec.slot());
    }
  }

  /** Returns whether the host's NAT rules are installed. {@code nft flush ruleset} removes them. */
  public static boolean isOpen(ClusterSlot slot, IpFamily family) throws IOException {
    List<String> list =
        List.of(
            "nft",
            "list",
            "table",
            NftFamily.of(family).keyword(),
            HostMasqueradeNftRules.table(slot));
    return CommandRunner.tryRun("", list).isSuccess();
  }

  /** Installs the rules before enabling forwarding, so the host never forwards without them. */
  static void openHost(ClusterSlot slot, IpFamily family) throws IOException {
    String forwarding = SavedSysctls.forwarding(family);
    boolean wasRouter = SavedSysctls.HOST.original(forwarding).equals("1");
    CommandRunner.runWithInput(
        HostMasqueradeNftRules.forHost(slot, family, wasRouter ? List.of() : uplinks()),
        "nft",
        "-f",
        "-");
    SavedSysctls.HOST.apply(List.of(forwarding + "=1"));
  }

  /** Returns the interfaces that have an address, except those that Docker or a VPN added later. */
  private static List<Integer> uplinks() throws IOException {
    List<String> newLinks = SavedSysctls.HOST.newLinks();
    List<Integer> indexes = new ArrayList<>();
    for (NetworkInterface link : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (!link.isLoopback()
          && link.inetAddresses().anyMatch(address -> !address.isLinkLocalAddress())
          && !link.getName().startsWith(ClusterSlot.HOST_LINK_PREFIX)
          && !newLinks.contains(link.getName())) {
        indexes.add(link.getIndex());
      }
    }
    return indexes;
  }

  private static void configureNode(
      ClusterSlot slot, String node, IpFamily family, boolean outbound) throws IOException {
    String version = family == IpFamily.IPV4 ? "-4" : "-6";
    if (outbound) {
      String host = slot.hostIp(family);
      CommandRunner.run("ip", "-n", node, version, "route", "replace", "default", "via", host);
    } else if (CommandRunner.run("ip", "-n", node, version, "route", "show", "default").isBlank()) {
      return;
    } else {
      CommandRunner.run("ip", "-n", node, version, "route", "del", "default");
    }
    if (family == IpFamily.IPV4) {
      String rules =
          outbound
              ? HostMasqueradeNftRules.forNode(slot)
              : HostMasqueradeNftRules.deleteTable(slot, family);
      CommandRunner.runWithInput(
          rules, "nsenter", "--net=" + NodeBridgeNetwork.namespace(node), "--", "nft", "-f", "-");
    }
  }

  /**
   * Restores the host's kernel settings that no other cluster needs, then removes this cluster's
   * NAT rules.
   *
   * @return bridges of other software for which IP forwarding stays on
   */
  public static List<String> closeHost(ClusterSlot slot) throws IOException {
    if (!SavedSysctls.HOST.isPresent()
        && !isOpen(slot, IpFamily.IPV4)
        && !isOpen(slot, IpFamily.IPV6)) {
      return List.of();
    }
    Set<IpFamily> inUse = EnumSet.noneOf(IpFamily.class);
    for (ClusterSpec other : HostClusters.LOCAL.activeExcept(slot)) {
      if (other.network().isHostNode()) {
        inUse.addAll(EnumSet.allOf(IpFamily.class));
      } else if (other.outbound()) {
        inUse.addAll(other.network().families());
      }
    }
    List<String> bridges = SavedSysctls.HOST.restore(inUse);
    for (IpFamily family : IpFamily.values()) {
      if (isOpen(slot, family)) {
        CommandRunner.runWithInput(
            HostMasqueradeNftRules.deleteTable(slot, family), "nft", "-f", "-");
      }
    }
    return bridges;
  }
}
