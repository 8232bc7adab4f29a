package kontiki.node.proxy.network;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.proxy.input.Addresses;
import kontiki.node.proxy.input.Cidr;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The desired pod network of one node: its own pod CIDRs, once assigned, and the node behind each
 * other pod CIDR. Pure and immutable.
 *
 * @param clusterRanges the cluster CIDRs, one per IP family
 * @param node the name of this node
 * @param ownAddress the address at which other nodes reach this one
 * @param ownKey this node's WireGuard key annotation; empty if it has none
 * @param ownRanges this node's pod CIDRs, one per IP family
 * @param peers the other nodes, by pod CIDR
 */
public record PodNetworkPlan(
    PodNetworkMode mode,
    List<String> clusterRanges,
    String node,
    String ownAddress,
    String ownKey,
    List<String> ownRanges,
    SortedMap<String, Peer> peers) {

  /**
   * The network settings of a Node.
   *
   * @param podRanges its accepted spec.podCIDRs, once they are allocated
   * @param addresses its accepted InternalIPs, once the kubelet has reported them
   * @param key its {@link TunnelKeys#ANNOTATION}; empty if it has none
   */
  public record NodeNetwork(
      String name, List<String> podRanges, List<String> addresses, String key) {
    /** Validates the addresses and CIDRs, since they are written into commands. */
    public NodeNetwork {
      podRanges = podRanges.stream().map(range -> Cidr.of(range).toString()).toList();
      addresses.forEach(Addresses::require);
    }

    /** Returns the node's address in one IP family. */
    private Optional<String> address(IpFamily family) {
      return family.among(addresses).stream().findFirst();
    }
  }

  /**
   * Another node.
   *
   * @param address the destination of traffic for its pods; a tunnel uses one address for both IP
   *     families
   * @param key its WireGuard key annotation, not yet verified
   */
  record Peer(String node, String address, String key) {}

  /**
   * The node for which a plan is computed.
   *
   * @param node its name
   * @param address the address at which other nodes reach it
   * @param clusterRanges the cluster CIDRs, one per IP family
   */
  public record Own(String node, String address, List<String> clusterRanges) {}

  /** Computes the plan for the local node. */
  public static PodNetworkPlan of(PodNetworkMode mode, Collection<NodeNetwork> nodes, Own own) {
    SortedMap<String, Peer> peers = new TreeMap<>();
    String ownKey = "";
    for (NodeNetwork node : nodes) {
      if (node.name().equals(own.node())) {
        ownKey = node.key();
      } else {
        for (String range : node.podRanges()) {
          node.address(IpFamily.of(mode == PodNetworkMode.ROUTES ? range : own.address()))
              .ifPresent(address -> peers.put(range, new Peer(node.name(), address, node.key())));
        }
      }
    }
    return new PodNetworkPlan(
        mode,
        own.clusterRanges(),
        own.node(),
        own.address(),
        ownKey,
        ownRanges(nodes, own.node()),
        peers);
  }

  /** Returns this plan without routes or tunnels to other nodes. */
  PodNetworkPlan alone() {
    return new PodNetworkPlan(
        PodNetworkMode.ROUTES, clusterRanges, node, ownAddress, ownKey, ownRanges, new TreeMap<>());
  }

  /** Returns the pod CIDRs of the given node, or an empty list if it has none yet. */
  public static List<String> ownRanges(Collection<NodeNetwork> nodes, String own) {
    return nodes.stream()
        .filter(node -> node.name().equals(own))
        .findFirst()
        .map(NodeNetwork::podRanges)
        .orElse(List.of());
  }

  /**
   * Returns the first address of a CIDR. No pod gets it; the node uses it on its tunnel interface.
   */
  static String firstAddress(String range) {
    return range.substring(0, range.indexOf('/'));
  }
}
