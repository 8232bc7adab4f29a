package kontiki.node.setup.doctor.network;

import java.util.List;
import java.util.Optional;
import kontiki.node.proxy.peers.ConnectivityProbeTarget;
import kontiki.node.proxy.peers.NodeProbeResult;

/**
 * A node and the connectivity that it reports.
 *
 * @param notReadyReason why the node is not Ready; empty if it is
 * @param queryFailure why this host could not query the node; empty if it could
 * @param links the results of the node's probes of its peers; empty if the query failed
 */
record NodeConnectivity(
    ConnectivityProbeTarget peer,
    Optional<String> notReadyReason,
    Optional<NodeProbeResult> queryFailure,
    List<NodeProbeResult> links) {
  NodeConnectivity {
    links = List.copyOf(links);
  }
}
