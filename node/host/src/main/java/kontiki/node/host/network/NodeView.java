package kontiki.node.host.network;

import java.util.List;
import java.util.Optional;
import kontiki.node.proxy.peers.Peer;
import kontiki.node.proxy.peers.Sight;

/**
 * A node and the connectivity that it reports.
 *
 * @param unready why the node is not Ready; empty if it is
 * @param unreached why this host could not query the node; empty if it could
 * @param ways the results of the node's probes of its peers; empty if the query failed
 */
record NodeView(Peer peer, Optional<String> unready, Optional<Sight> unreached, List<Sight> ways) {
  NodeView {
    ways = List.copyOf(ways);
  }
}
