package kontiki.node.host.network;

import java.util.List;
import java.util.Optional;
import kontiki.node.proxy.peers.PeerNode;
import kontiki.node.proxy.peers.PeerReachability;

/**
 * A node and the connectivity that it reports.
 *
 * @param unready why the node is not Ready; empty if it is
 * @param unreached why this host could not query the node; empty if it could
 * @param ways the results of the node's probes of its peers; empty if the query failed
 */
record NodeView(
    PeerNode peer,
    Optional<String> unready,
    Optional<PeerReachability> unreached,
    List<PeerReachability> ways) {
  NodeView {
    ways = List.copyOf(ways);
  }
}
