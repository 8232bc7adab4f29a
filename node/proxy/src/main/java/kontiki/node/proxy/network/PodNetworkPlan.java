package kontiki.node.proxy.network;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.NodeAddresses;

/**
 * The desired pod network of one node: its own pod CIDRs, once assigned, and the node behind each
 * other pod CIDR. Pure and immutable.
 *
 * @param clusterCidrs the cluster CIDRs, one per IP family
 * @param node the name of this node
 * @param localAddress the address at which other nodes reach this one
 * @param localKey this node's WireGuard key annotation; empty if it has none
 * @param localPodCidrs this node's pod CIDRs, one per IP family
 * @param peers the other nodes, by pod CIDR
 */
public record PodNetworkPlan(
    PodNetworkMode mode,
    List<String> clusterCidrs,
    String node,
    String localAddress,
    String localKey,
    List<String> localPodCidrs,
    SortedMap<String, Peer> peers) {

  /**
   * The network settings of a Node.
   *
   * @param podCidrs its accepted spec.podCIDRs, once they are allocated
   * @param addresses its accepted InternalIPs, once the kubelet has reported them
   * @param key its {@link WireGuardKeys#ANNOTATION}; empty if it has none
   */
  public record NodeNetwork(String name, List<String> podCidrs, List<String> addresses, String key)
      implements NodeAddresses {
    /** Validates the addresses and CIDRs, since they are written into commands. */
    public NodeNetwork {
      podCidrs =
          podCidrs.stream().map(cidr -> IpAddressParser.requireCidr(cidr).toString()).toList();
      addresses.forEach(IpAddressParser::require);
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
   * @param address the address at which other nodes reach it
   * @param clusterCidrs the cluster CIDRs, one per IP family
   */
  public record LocalNode(String node, String address, List<String> clusterCidrs) {}

  /** Computes the plan for the local node. */
  public static PodNetworkPlan of(
      PodNetworkMode mode, Collection<NodeNetwork> nodes, LocalNode localNode) {
    SortedMap<String, Peer> peers = new TreeMap<>();
    String localKey = "";
    for (NodeNetwork node : nodes) {
      if (node.name().equals(localNode.node())) {
        localKey = node.key();
      } else {
        for (String cidr : node.podCidrs()) {
          node.address(IpFamily.of(mode == PodNetworkMode.ROUTES ? cidr : localNode.address()))
              .ifPresent(address -> peers.put(cidr, new Peer(node.name(), address, node.key())));
        }
      }
    }
    return new PodNetworkPlan(
        mode,
        localNode.clusterCidrs(),
        localNode.node(),
        localNode.address(),
        localKey,
        localPodCidrs(nodes, localNode.node()),
        peers);
  }

  /** Returns this plan without routes or tunnels to other nodes. */
  PodNetworkPlan withoutPeers() {
    return new PodNetworkPlan(
        PodNetworkMode.ROUTES,
        clusterCidrs,
        node,
        localAddress,
        localKey,
        localPodCidrs,
        new TreeMap<>());
  }

  /** Returns the pod CIDRs of the given node, or an empty list if it has none yet. */
  public static List<String> localPodCidrs(Collection<NodeNetwork> nodes, String localNode) {
    return nodes.stream()
        .filter(node -> node.name().equals(localNode))
        .findFirst()
        .map(NodeNetwork::podCidrs)
        .orElse(List.of());
  }

  /** Returns a CIDR's first address. No pod gets it; the node uses it on its tunnel interface. */
  static String firstAddress(String cidr) {
    return cidr.substring(0, cidr.indexOf('/'));
  }
}
