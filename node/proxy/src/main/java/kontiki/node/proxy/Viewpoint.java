package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import io.fabric8.kubernetes.api.model.discovery.v1.ForNode;
import io.fabric8.kubernetes.api.model.discovery.v1.ForZone;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import kontiki.node.proxy.rules.Endpoint;

/**
 * The name and zone of the local node, used to apply topology hints to endpoints. Pure.
 *
 * @param zone empty if the node has no zone
 */
record Viewpoint(String node, String zone) {
  /**
   * Returns the endpoints of a port, marking those that hints assign to other nodes or zones. Node
   * hints take precedence over zone hints. Either kind applies only if every ready endpoint has it
   * and at least one matches this node (KEP-2433, KEP-3015).
   */
  List<Endpoint> following(Map<Endpoint, EndpointHints> endpoints) {
    return by(endpoints, node, hints -> hints.getForNodes().stream().map(ForNode::getName).toList())
        .or(() ->
            by(
                endpoints,
                zone,
                hints -> hints.getForZones().stream().map(ForZone::getName).toList()))
        .orElseGet(() -> List.copyOf(endpoints.keySet()));
  }

  private static Optional<List<Endpoint>> by(
      Map<Endpoint, EndpointHints> endpoints,
      String here,
      Function<EndpointHints, List<String>> names) {
    List<Endpoint> seen = new ArrayList<>();
    for (Map.Entry<Endpoint, EndpointHints> one : endpoints.entrySet()) {
      List<String> meant = names.apply(one.getValue());
      if (meant.isEmpty() && one.getKey().ready()) {
        return Optional.empty();
      }
      seen.add(meant.contains(here) ? one.getKey() : one.getKey().passedOver());
    }
    return seen.stream().anyMatch(one -> one.ready() && !one.distant())
        ? Optional.of(seen)
        : Optional.empty();
  }
}
