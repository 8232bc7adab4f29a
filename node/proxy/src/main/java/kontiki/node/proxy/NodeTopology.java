package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import io.fabric8.kubernetes.api.model.discovery.v1.ForNode;
import io.fabric8.kubernetes.api.model.discovery.v1.ForZone;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import kontiki.node.proxy.rules.ServiceEndpoint;
import org.jspecify.annotations.Nullable;

/** The local node's name and zone (empty if none), for applying endpoint topology hints. Pure. */
record NodeTopology(String node, String zone) {
  ServiceEndpoint.Location locationOf(@Nullable String nodeName) {
    if (nodeName == null || nodeName.isEmpty()) {
      return ServiceEndpoint.Location.UNKNOWN;
    }
    return node.equals(nodeName)
        ? ServiceEndpoint.Location.THIS_NODE
        : ServiceEndpoint.Location.OTHER_NODE;
  }

  /**
   * Returns the endpoints of a port, marking those that hints assign to other nodes or zones. Node
   * hints take precedence over zone hints. Either kind applies only if every ready endpoint has it
   * and at least one matches this node (KEP-2433, KEP-3015).
   */
  List<ServiceEndpoint> applyHints(Map<ServiceEndpoint, EndpointHints> endpoints) {
    return filterByHint(
            endpoints, node, hints -> hints.getForNodes().stream().map(ForNode::getName).toList())
        .or(() ->
            filterByHint(
                endpoints,
                zone,
                hints -> hints.getForZones().stream().map(ForZone::getName).toList()))
        .orElseGet(() -> List.copyOf(endpoints.keySet()));
  }

  private static Optional<List<ServiceEndpoint>> filterByHint(
      Map<ServiceEndpoint, EndpointHints> endpoints,
      String localName,
      Function<EndpointHints, List<String>> names) {
    List<ServiceEndpoint> result = new ArrayList<>();
    for (Map.Entry<ServiceEndpoint, EndpointHints> one : endpoints.entrySet()) {
      List<String> hinted = names.apply(one.getValue());
      if (hinted.isEmpty() && one.getKey().ready()) {
        return Optional.empty();
      }
      result.add(hinted.contains(localName) ? one.getKey() : one.getKey().excludeByHints());
    }
    return result.stream().anyMatch(one -> one.ready() && !one.excludedByHints())
        ? Optional.of(result)
        : Optional.empty();
  }
}
