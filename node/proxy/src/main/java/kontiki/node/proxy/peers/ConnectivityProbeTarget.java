package kontiki.node.proxy.peers;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.value.Sha256;

/** A node whose connectivity other nodes probe, and the address at which they reach it. */
public record ConnectivityProbeTarget(String name, String address) {

  /** The number of nodes that each node probes, and is probed by. */
  public static final int MAX_WATCHED = 8;

  /**
   * Returns the nodes that the local node probes: all others in a small cluster, or else its
   * successors in a hash ring. Hashing spreads out nodes with similar names, which may share a
   * rack.
   */
  public static List<ConnectivityProbeTarget> watchedBy(
      String localNode, Collection<ConnectivityProbeTarget> nodes) {
    SortedMap<String, ConnectivityProbeTarget> byHash = new TreeMap<>();
    nodes.forEach(node -> byHash.put(Sha256.hex(node.name()), node));
    List<ConnectivityProbeTarget> ring = List.copyOf(byHash.values());
    int self = ring.stream().map(ConnectivityProbeTarget::name).toList().indexOf(localNode);
    if (self < 0) {
      return List.of();
    }
    return IntStream.range(1, Math.min(ring.size(), MAX_WATCHED + 1))
        .mapToObj(step -> ring.get((self + step) % ring.size()))
        .toList();
  }
}
